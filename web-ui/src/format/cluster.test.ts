import { expect, test } from 'vitest';
import type { Cluster } from '../api/queries';
import { clusterHealth, isImpaired } from './cluster';

const nodes = (...heard: (number | null)[]) =>
  heard.map((heard_ms_ago, place) => ({
    id: place + 1,
    name: `demo-${place + 1}`,
    role: place === 0 ? 'leader' : 'voter',
    heard_ms_ago,
  })) as Cluster['nodes'];

const cluster = (facts: Partial<Cluster>) =>
  ({
    certified_until: '2999-01-01T00:00:00Z',
    node: 1,
    leader: 1,
    voters: 3,
    tolerance: 1,
    nodes: nodes(null, 120, 80),
    notices: [],
    ...facts,
  }) as Cluster;

test('a complete cluster is healthy, whichever node answers', () => {
  expect(clusterHealth(cluster({})).sentence).toBe('Healthy. One node may fail.');
  expect(clusterHealth(cluster({ node: 2 })).tone).toBe('good');
  expect(clusterHealth(cluster({ needs_attention: true })).tone).toBe('warn');
});

test('the health text names a node that is down and the effect on seats', () => {
  const { tone, sentence, more } = clusterHealth(cluster({ tolerance: 0, nodes: nodes(null, 120, 45_000) }));
  expect([tone, sentence]).toEqual(['warn', 'demo-3 is down']);
  expect(more).toBe('Seats still work. If another node fails, they stop. Start it again.');
  const five = clusterHealth(cluster({ voters: 5, tolerance: 1, nodes: nodes(null, 120, null, 80, 90) }));
  expect([five.sentence, five.more]).toEqual([
    'demo-3 is down',
    'Seats still work. One node may fail. Start it again.',
  ]);
  expect(clusterHealth(cluster({ tolerance: 0 })).sentence).toBe('A node is catching up');
});

test('a single server is healthy while its backup is current', () => {
  const single = (backups_current: boolean) =>
    clusterHealth(cluster({ voters: 1, tolerance: 0, nodes: nodes(null), single_server: { backups_current } }));
  expect(single(true).tone).toBe('good');
  expect(single(false)).toMatchObject({ tone: 'warn', sentence: 'Works, but has no current backup' });
});

test('a single node works but is a risk', () => {
  const single = cluster({ voters: 1, tolerance: 0, nodes: nodes(null) });
  expect(clusterHealth(single).sentence).toContain('only one node');
  expect(isImpaired(single)).toBe(false);
  expect(isImpaired(cluster({ tolerance: 0 }))).toBe(true);
});

test('without a majority seats cannot be taken, whichever leader the node remembers', () => {
  for (const facts of [{ leader: null }, { node: 1 }, { node: 2 }]) {
    const { sentence, more } = clusterHealth(cluster({ ...facts, tolerance: null }));
    expect(`${sentence}. ${more}`).toMatch(/^No leader: seats cannot be taken.*Start the nodes/);
  }
});

test('a cluster with an expired certificate or a notice is not healthy', () => {
  const expired = { certified_until: '2027-01-01T00:00:00Z', at: '2027-01-02T00:00:00Z' };
  expect(clusterHealth(cluster(expired)).sentence).toBe('Certificate expired: seats cannot be taken');
  expect(isImpaired(cluster({ ...expired, voters: 1, tolerance: 0, nodes: nodes(null) }))).toBe(true);
  expect(clusterHealth(cluster({ ...expired, at: '2026-12-31T00:00:00Z' })).tone).toBe('good');
  expect(clusterHealth(cluster({ notices: ['Node 2 runs twice.'] })).tone).toBe('warn');
});

test('a certificate that is missing is not called expired', () => {
  const { sentence } = clusterHealth(cluster({ certified_until: '1970-01-01T00:00:00.000Z' }));
  expect(sentence).toBe('No certificate yet: seats cannot be taken');
});

test('two nodes need a third', () => {
  expect(clusterHealth(cluster({ voters: 2, tolerance: 0, nodes: nodes(null, 80) })).more).toContain(
    'Add a third node',
  );
});

test('a node that cannot sign is reported although the cluster has a majority', () => {
  const impairment = 'only node 1 (a) can serve applications; node 2 (b) has an expired certificate';
  const { tone, more } = clusterHealth(cluster({ impairment }));
  expect([tone, more.includes(impairment)]).toEqual(['bad', true]);
});
