import { expect, test } from 'vitest';
import { explanationText, refusalTitle } from './sharedRefusal';

test('a title names the unit and the rule', () => {
  expect(refusalTitle({ reason: 'denied_by_rule', code: 'DENIED_BY_RULE', unit: 'gpus', rule: 2 })).toBe(
    'Rule 2 denied gpus',
  );
  expect(refusalTitle({ reason: 'other', code: 'USE_TOO_LARGE', unit: 'cores' })).toBe(
    'More cores than the license can give',
  );
  expect(refusalTitle({ reason: 'seat_limit_reached', code: 'SEAT_LIMIT_REACHED' })).toBe('Every seat was in use');
});

test('seats that were kept for others are not called in use', () => {
  const refusal = { reason: 'seat_limit_reached', limit: 4 } as const;
  expect(explanationText({ ...refusal, in_use: 1, unit: 'seats', wanted: 1, kept: 3 })).toBe(
    'Too few seats were free: 1 of 4 in use, 3 kept for others.',
  );
  expect(explanationText({ ...refusal, in_use: 4 })).toBe('All 4 seats were in use.');
});

test('a link is explained without its record', () => {
  expect(explanationText({ reason: 'denied_by_rule', limit: 0, in_use: 0 })).toBe(
    'A rule of the license does not allow you to use it.',
  );
});
