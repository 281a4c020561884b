import { expect, test } from 'vitest';
import type { License } from '../api/queries';
import { stretches } from './soldTime';

const DAY_MS = 86_400_000;
const day = (number: number) => new Date(number * DAY_MS).toISOString();
const sold = (...parts: object[]) => ({ origins: { end: { parts } } });
const drawn = (license: object, today: number) =>
  stretches({ starts_at: day(10), ...license } as License, today * DAY_MS)
    .map(({ kind, length, today }) => `${kind} ${Math.round(length / DAY_MS)}${today === false ? '' : '*'}`)
    .join(', ');
const paid = { kind: 'sold', until: day(40) };
const grace = { kind: 'grace', until: day(55) };

test.each([
  [{ expires_at: day(40), late_seconds: 86_400, falls_back_to: { name: 'Free' } }, 20, 'sold 30*, late 1, free 8'],
  [{ expires_at: day(40) }, 5, 'none 5*, sold 30'],
  [{ expires_at: day(40) }, 50, 'sold 30, none 10*'],
  [{ expires_at: day(30), ...sold(paid, grace, { kind: 'staff', until: day(30) }) }, 20, 'sold 20*'],
  [{ expires_at: day(55), ...sold({ kind: 'unpaid' }, grace) }, 20, 'grace 45*'],
  [
    { expires_at: day(90), ...sold(paid, grace, { kind: 'staff', from: day(60), until: day(90) }) },
    70,
    'sold 30, grace 15, none 5, staff 30*',
  ],
])('the bar has each part that counts, and today: %#', (license, today, expected) => {
  expect(drawn(license, today)).toBe(expected);
});
