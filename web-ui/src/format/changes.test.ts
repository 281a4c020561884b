import { expect, test } from 'vitest';
import type { Record } from '../api/queries';
import { changesLine, earlierPlan } from './changes';

const edit = (command: string, changes: Record['changes']) => ({ event: 'changed', command, changes }) as Record;

test('an edit is shown with the values before and after', () => {
  const moved = edit('update_license', [
    { field: 'seats', before: null, after: 12 },
    { field: 'plan', before: 'studio:team', after: 'studio:company' },
  ]);
  expect(changesLine(moved)).toBe("Seats: the plan's number → 12; Plan: studio:team → studio:company");
  const extended = edit('extend_license', [{ field: 'expires_at', before: '2026-12-31T23:59:59.999Z', after: null }]);
  expect(changesLine(extended)).toBe('Last day: 31 Dec 2026 → never');
  expect(changesLine(edit('update_customer', [{ field: 'name', after: 'Acme' }]))).toBe('Name: Acme');
  expect(changesLine(edit('create_license', undefined))).toBe('');
});

test('only edits of a plan with known values before are undone from their record', () => {
  const seats = { field: 'seats', before: 5, after: 8 };
  expect(earlierPlan(edit('update_plan', [seats]))).toEqual({ seats: 5 });
  expect(earlierPlan(edit('update_plan', [seats, { field: 'name', after: 'Pro' }]))).toBeUndefined();
  expect(earlierPlan(edit('update_license', [seats]))).toBeUndefined();
});
