import { expect, test } from 'vitest';
import type { Plan } from '../api/queries';
import { changeOf, toTerms, toValues } from '../forms/plan/values';
import { meterLines, meterReason, type PlanMeters } from './text';
import { NEW_METER } from './values';

const meters: PlanMeters = {
  calls: { allowance: 0, period: 'never', per_seat: false, overage: null, offline: 0 },
  pages: { allowance: Number.MAX_SAFE_INTEGER, period: 'month', per_seat: true, overage: 50, offline: 1000 },
  scans: { allowance: null, period: 'day' },
};
const plan = { name: 'Pro', entitlements: {}, meters } as Plan;

test('a change keeps the meters that were not edited', () => {
  const values = toValues(plan);
  expect(changeOf(plan, { ...values, name: 'Max' })).toEqual({ name: 'Max' });
  const added = [...values.meters, { ...NEW_METER, name: ' Words', limit: 'none' as const, offline: 5 }];
  const words = { allowance: null, period: 'month' };
  expect(changeOf(plan, { ...values, meters: added })).toEqual({ meters: { ...meters, words } });
  expect(changeOf(plan, { ...values, meters: [] })).toEqual({ meters: {} });
});

test('the meters of a new trial are unlimited', () => {
  const trial = toTerms({ ...toValues(), kind: 'trial', meters: [{ ...NEW_METER, name: 'pages', allowance: 5 }] });
  expect(trial.meters).toEqual({ pages: { allowance: null, period: 'month' } });
});

test('the audit log groups amounts, but not the numbers in a reference', () => {
  expect(meterReason('pages: 2000 until 2027-03-01T12:00:00Z, 10017')).toBe('pages: 2,000 until 1 Mar 2027, 10017');
  expect(meterReason('pages: 9000 used, 1000 of them overage')).toBe('pages: 9,000 used, 1,000 of them overage');
});

test('the review names every term, and each meter that is removed', () => {
  expect(meterLines(meters)).toEqual([
    '0 calls in all, unlimited overage',
    '9,007,199,254,740,991 pages a month for each seat, 50 overage, 1,000 offline',
    'unlimited scans, counted by day',
  ]);
});
