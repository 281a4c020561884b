import { expect, test } from 'vitest';
import type { Schemas } from '../api/client';
import { differences } from './differences';

const pages = { name: 'pages', allowance: 500, used: 300, left: 200, resets_at: '2027-02-06T00:00:00Z' };
const pro = {
  ...{ status: 'active', suspensions: [], customer: { name: 'Acme' }, plan: { name: 'Pro' }, seats: 10, units: {} },
  ...{ term: { seconds: 365 * 86_400 }, entitlements: { gpu: true, projects: 20 } },
  meters: [pages, { ...pages, name: 'scans' }],
};

function lines(change: object) {
  const [before, after] = [pro, { ...pro, ...change }] as unknown as Schemas['PreviewedLicense'][];
  return (
    before &&
    after &&
    differences({ before, after }, { hasComputers: false }).map((row) => Object.values(row).join(' | '))
  );
}

test('only differing values are listed, and all values of a meter that differs', () => {
  const meters = [{ ...pages, allowance: 100, left: 0 }, pro.meters[1]];
  expect(lines({ seats: 2, entitlements: { projects: 20 }, meters })).toEqual([
    'Seats | 10 | 2',
    'Entitlement gpu | yes | none',
    'pages: allowance | 500 | 100',
    'pages: used | 300 | 300',
    'pages: left | 200 | 0',
    'pages: next reset | 6 Feb 2027 | 6 Feb 2027',
  ]);
});

test('a term that has not started is not shown as "never"', () => {
  expect(lines({ term: null })).toEqual(['Ends | 365 days after first use | never']);
});
