import { Button, Menu, Text, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import { type Cluster, type NodeFacts, queries } from '../api/queries';
import { useCluster } from '../api/useCluster';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { clusterHealth, hasNoLeader, isCertified, nodeName } from '../format/cluster';
import { quantity } from '../format/refusal';
import { sizeText } from '../format/size';
import { dateText, dateTimeText, withReadableTimes } from '../format/time';
import { UTC } from '../format/timeZone';
import { Callout } from '../ui/Callout';
import { ShortId } from '../ui/CopyIcon';
import { FactList } from '../ui/FactList';
import { FormDialog } from '../ui/FormDialog';
import { MoreMenu } from '../ui/MoreMenu';
import { OneTimeSecret } from '../ui/OneTimeSecret';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { SaveDialog } from '../ui/SaveDialog';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { Backups } from './cluster/Backups';
import { Limits } from './cluster/Limits';
import { PublicNames } from './cluster/PublicNames';
import { Upgrade } from './cluster/Upgrade';

export function Page() {
  const cluster = useCluster();
  const { dialog, open, close } = useDialog<'join'>();
  const mayChange = usePermissions().administer;
  return (
    <PageLayout
      title="Cluster"
      about={cluster.data && <ShortId value={cluster.data.id} what="cluster id" />}
      actions={mayChange && <Button onClick={() => open('join')}>Add a node</Button>}
    >
      <QueryResult query={cluster}>
        {(view) => {
          const { tone, sentence, more } = clusterHealth(view);
          return (
            <>
              <Panel>
                <Text fw={600} size="lg" component="div">
                  <Status tone={tone}>{sentence}</Status>
                </Text>
                <Text size="sm" c="dimmed" mt={4}>
                  {more}
                </Text>
              </Panel>
              {view.notices.map((notice) => (
                <Callout key={notice} tone="warn" title="The cluster needs your attention">
                  {withReadableTimes(notice)}
                </Callout>
              ))}
              {view.clock_notice && (
                <Callout tone="warn" title="The cluster clock differs from the system clocks">
                  {withReadableTimes(view.clock_notice)}
                </Callout>
              )}
              <Nodes view={view} mayChange={mayChange} />
              <Upgrade mayChange={mayChange} />
              <PublicNames view={view} mayChange={mayChange} />
              <Backups mayChange={mayChange} />
              <Limits />
              <Panel title={`Status reported by ${nodeName(view, view.node)}`}>
                <FactList
                  wide={['Queue']}
                  facts={{
                    Leader: view.leader == null || hasNoLeader(view) ? 'none' : nodeName(view, view.leader),
                    Epoch: view.epoch,
                    Term: view.term.toLocaleString('en'),
                    'Last log entry': view.last_log.toLocaleString('en'),
                    'Entries to apply': view.lag.toLocaleString('en'),
                    'Snapshot at entry': view.snapshot === 0 ? 'none yet' : view.snapshot.toLocaleString('en'),
                    Queue: `${quantity(view.waiting.proposals, 'command')}, ${quantity(view.waiting.heartbeats, 'heartbeat')}`,
                    'Cluster clock': dateTimeText(view.at),
                    'System clocks': view.system_time == null ? 'unknown' : dateTimeText(view.system_time),
                    'Certificate expires': isCertified(view.certified_until)
                      ? dateText(view.certified_until, UTC)
                      : 'No certificate',
                    ...(view.former_names.length ? { 'Former names': view.former_names.join(', ') } : {}),
                    Version: `usher ${view.version}`,
                    'Cluster version': view.cluster_version,
                  }}
                />
              </Panel>
              <JoinTokens />
            </>
          );
        }}
      </QueryResult>
      {dialog === 'join' && cluster.last && <AddNode peer={peerOf(cluster.last)} onClose={close} />}
    </PageLayout>
  );
}

type Node = Cluster['nodes'][number];

/** The address that a new node joins through. */
const peerOf = ({ nodes, leader, node }: Cluster) =>
  (nodes.find(({ id }) => id === (leader ?? node)) ?? nodes[0])?.peer_address ?? 'HOST:PORT';

function Nodes({ view, mayChange }: { view: Cluster; mayChange: boolean }) {
  const { dialog, open, close } = useDialog<`${'lead' | 'remove'}:${number}`>();
  const asked = (name: 'lead' | 'remove') => view.nodes.find(({ id }) => dialog === `${name}:${id}`);
  const [led, removed] = [asked('lead'), asked('remove')];
  const alone = hasNoLeader(view);
  const ownLag = told(({ last_log }) => behind(view.last_log, last_log));
  const role = ({ id, role, replaces }: Node) => (
    <Status tone={!alone && (role === 'voter' || role === 'leader') ? 'good' : 'quiet'}>
      {role === 'leader' && alone ? 'former leader' : role}
      {replaces != null && `, replaces ${replaces}`}
      {id === view.node && ' (this page)'}
    </Status>
  );
  return (
    <Panel title="Nodes" flush>
      <Table
        label="Nodes"
        rows={view.nodes}
        columns={[
          {
            label: 'Node',
            wrap: true,
            cell: ({ id, name, api_url, admitted_at }) => (
              <b title={`${api_url}, since ${dateTimeText(admitted_at)}`}>{`${name} (${id})`}</b>
            ),
          },
          { label: 'Role', cell: role },
          { label: 'State', cell: told(answersOf) },
          {
            label: 'Lag',
            align: 'right',
            cell: (node) => (node.lag == null || alone ? ownLag(node) : entries(node.lag)),
          },
          { label: 'Clock', cell: told(clockOf) },
          { label: 'Disk free', align: 'right', cell: told(diskOf) },
          { label: 'Log size', align: 'right', wide: true, cell: told(({ log_bytes }) => sizeText(log_bytes)) },
          { label: 'Version', cell: told(({ version }) => version) },
          { label: 'Certificate expires', wide: true, cell: told(certificateOf) },
          ...(mayChange
            ? [
                {
                  label: '',
                  align: 'right' as const,
                  cell: (node: Node) => (
                    <MoreMenu of="row" label={`More about ${node.name}`}>
                      <Menu.Item
                        data-autofocus={node.role === 'voter' || undefined}
                        disabled={node.role !== 'voter'}
                        onClick={() => open(`lead:${node.id}`)}
                      >
                        Make leader …
                      </Menu.Item>
                      <Menu.Item data-autofocus c="var(--usher-bad)" onClick={() => open(`remove:${node.id}`)}>
                        Remove …
                      </Menu.Item>
                    </MoreMenu>
                  ),
                },
              ]
            : []),
        ]}
      />
      {led && <GiveLead node={led} onClose={close} />}
      {removed && <Remove node={removed} onClose={close} />}
    </Panel>
  );
}

/** A value that the node reports about itself. */
function Told({ id, children }: { id: number; children: (facts: NodeFacts) => React.ReactNode }) {
  const facts = useQuery(queries.node(id));
  if (!facts.data) return <span className="dim">{facts.error ? '–' : '…'}</span>;
  return children(facts.data) ?? <span className="dim">–</span>;
}

const told = (show: (facts: NodeFacts) => React.ReactNode) => (node: Node) => <Told id={node.id}>{show}</Told>;

const certificateOf = ({ certified_until: until }: NodeFacts) =>
  until && isCertified(until) ? dateText(until, UTC) : null;

function answersOf({ answers, sealed }: NodeFacts) {
  if (!answers) return <Status tone="bad">does not respond</Status>;
  if (!sealed) return <Status tone="good">up</Status>;
  return (
    <span title={sealed}>
      <Status tone="bad">sealed</Status>
    </span>
  );
}

const entries = (count: number) => `${count.toLocaleString('en')} ${count === 1 ? 'entry' : 'entries'}`;

const behind = (ours: number, theirs: number | null | undefined) =>
  theirs == null ? null : entries(Math.max(0, ours - theirs));

/** Smaller clock offsets are ignored, because the request's latency can explain them. */
const CLOCK_OFF_MS = 1000;

function clockOf({ clock_offset_ms: offset }: NodeFacts) {
  if (offset == null) return null;
  if (Math.abs(offset) < CLOCK_OFF_MS) return <span title={`${offset} ms`}>in sync</span>;
  return <Status tone="warn">{`${(Math.abs(offset) / 1000).toFixed(1)} s ${offset > 0 ? 'fast' : 'slow'}`}</Status>;
}

const DISK_LOW = 2 * 2 ** 30;

function diskOf({ disk_free_bytes: free }: NodeFacts) {
  if (free == null) return null;
  return free < DISK_LOW ? <Status tone="bad">{sizeText(free)}</Status> : sizeText(free);
}

function GiveLead({ node, onClose }: { node: Node; onClose: () => void }) {
  return (
    <SaveDialog
      title={`Make ${node.name} the leader`}
      submit="Make leader"
      send={(_, header) => api.POST('/api/v1/cluster/transfer', { params: { header }, body: { to: node.id } })}
      successMessage={() => `${node.name} is the leader.`}
      onClose={onClose}
    >
      <Text size="sm">Requests wait for a moment while the leader changes. None is lost.</Text>
    </SaveDialog>
  );
}

function Remove({ node, onClose }: { node: Node; onClose: () => void }) {
  const [name, setName] = useState('');
  const save = useSave({
    send: (_: undefined, header) =>
      api.DELETE('/api/v1/cluster/nodes/{id}', { params: { path: { id: node.id }, header } }),
    successMessage: () => `${node.name} was removed.`,
    onDone: onClose,
  });
  return (
    <FormDialog
      title={`Remove ${node.name}`}
      submit="Remove node"
      danger
      busy={save.isPending}
      error={save.error}
      waits={name !== node.name}
      onSubmit={() => name === node.name && save.mutate(undefined)}
      onClose={onClose}
    >
      <Text size="sm">
        To return, the node must join again, with a new number. The cluster refuses the removal if it would lose its
        majority.
      </Text>
      <TextInput
        label={`Type ${node.name} to confirm`}
        value={name}
        error={name !== '' && !node.name.startsWith(name) ? 'This is not the name of the node.' : null}
        onChange={(event) => setName(event.currentTarget.value)}
        data-autofocus
      />
    </FormDialog>
  );
}

function JoinTokens() {
  const tokens = useQuery(queries.joinTokens);
  return (
    <Panel title="Join tokens" flush>
      <QueryResult query={tokens}>
        {({ items }) =>
          items.length === 0 ? (
            <EmptyState title="No join tokens">Each new node needs one. Select "Add a node".</EmptyState>
          ) : (
            <Table
              label="Join tokens"
              rows={[...items].reverse()}
              columns={[
                { label: 'Token', cell: ({ id }) => <ShortId value={id} /> },
                {
                  label: 'State',
                  cell: ({ used_by, expires_at }) => {
                    if (used_by != null) return <Status tone="quiet">{`used by node ${used_by}`}</Status>;
                    if (Date.parse(expires_at) < Date.now()) return <Status tone="quiet">expired</Status>;
                    return <Status tone="good">valid</Status>;
                  },
                },
                { label: 'Created', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
                { label: 'Expires', cell: ({ expires_at }) => <RelativeTime time={expires_at} /> },
              ]}
            />
          )
        }
      </QueryResult>
    </Panel>
  );
}

function AddNode({ peer, onClose }: { peer: string; onClose: () => void }) {
  const [secret, setSecret] = useState<string | null>(null);
  if (secret) {
    return (
      <OneTimeSecret
        title="Join the new node"
        secret={`usher join ${peer} --token ${secret} --data /var/lib/usher`}
        what="command"
        onClose={onClose}
      >
        Run this command on the new machine within an hour, then run <span className="mono">usher server</span>. The
        token works once. Keep it secret: it gives access to all secrets of the cluster.
      </OneTimeSecret>
    );
  }
  return (
    <SaveDialog
      title="Add a node"
      submit="Create join token"
      send={(_, header) => api.POST('/api/v1/cluster/join-tokens', { params: { header }, body: {} })}
      onDone={({ token }) => setSecret(token)}
      onClose={onClose}
    >
      <Text size="sm">
        A new node joins with a token that works once, within an hour. When it has caught up with the others, it becomes
        a voter. The cluster has up to three voters, and with three it survives the loss of one.
      </Text>
    </SaveDialog>
  );
}
