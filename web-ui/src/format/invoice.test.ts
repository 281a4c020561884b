import { expect, test } from 'vitest';
import type { Peaks } from '../api/analytics';
import type { License, Record, UsageHour } from '../api/queries';
import { csv } from './csv';
import { invoiceColumns, invoiceRows, latestMonths, monthBounds, monthName, seatsWhileValid } from './invoice';

test('months are those of UTC', () => {
  expect(latestMonths(3, new Date('2026-01-31T23:30:00Z'))).toEqual(['2026-01', '2025-12', '2025-11']);
  expect(monthBounds('2025-12')).toEqual({ from: '2025-12-01T00:00:00.000Z', to: '2026-01-01T00:00:00.000Z' });
  expect(monthName('2026-11')).toBe('November 2026');
});

test('seats count only while a license is valid', () => {
  // November, in which the seats were reduced.
  const hours = [
    { hour: '2026-11-01T00:00:00Z', capacity: 50 },
    { hour: '2026-11-30T23:00:00Z', capacity: 20 },
  ] as Peaks['items'];
  const seats = (license: Partial<License>, ...records: Partial<Record>[]) =>
    seatsWhileValid(
      { id: 'lic_1', starts_at: '2025-01-01T00:00:00Z', ...license } as License,
      hours,
      records.map((record) => ({ subject: 'lic_1', ...record }) as Record),
    );
  const [october, midNovember, december] = ['2026-10-31T23:59:59.999Z', '2026-11-15T12:00:00Z', '2026-12-01T00:00:00Z'];
  expect(seats({})).toBe(50);
  expect(seats({ status: 'suspended' })).toBe(50);
  expect(seats({ expires_at: october })).toBe(0);
  expect(seats({ expires_at: midNovember })).toBe(50);
  expect(seats({ starts_at: december })).toBe(0);
  expect(seats({ starts_at: midNovember })).toBe(20);

  const revocation = { command: 'revoke_license', at: midNovember };
  expect(seats({ status: 'revoked' })).toBe(0);
  expect(seats({ status: 'revoked' }, revocation)).toBe(50);
  expect(seats({ status: 'revoked' }, { ...revocation, subject: 'lic_2' })).toBe(0);

  const renewal = (at: string, before?: string | null) => ({
    at,
    changes: [{ field: 'expires_at', before, after: null }],
  });
  expect(seats({}, renewal(december, october))).toBe(0);
  expect(seats({}, renewal(midNovember, october))).toBe(20);
  expect(seats({ expires_at: october }, renewal(december, null))).toBe(50);
  expect(seats({}, renewal(december))).toBe(undefined);
});

test('an invoice has a row for each license and their total', () => {
  const license = (key_hint: string, limit: number) =>
    ({ key_hint, product: { name: 'Studio' }, plan: { name: 'Team' }, seats: { limit } }) as License;
  const hour = (peak: number, grants: number, refused = 0) =>
    ({ peak, grants, refusals: { seat_limit_reached: refused } }) as unknown as UsageHour;
  const rows = invoiceRows([
    { license: license('WA5FE', 1), seats: 5, hours: [hour(3, 4), hour(5, 2, 7)] },
    { license: license('7K3QD', 2), seats: 2, hours: [] },
  ]);
  const lines = csv(rows, invoiceColumns({ name: 'Ada Ltd', reference: null }, '2026-11')).split('\r\n');
  expect(lines[1]).toBe('Ada Ltd,,2026-11,Studio Team,WA5FE,5,5,6,7');
  expect(lines[2]).toBe('Ada Ltd,,2026-11,Studio Team,7K3QD,2,0,0,0');
  expect(lines[3]).toBe('Ada Ltd,,2026-11,Total,,7,5,6,7');
});
