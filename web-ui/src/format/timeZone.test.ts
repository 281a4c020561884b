import { afterEach, expect, test } from 'vitest';
import { sheetEnd, sheetStart } from './csv';
import { dateInputValue, dateText, endOfDay, startOfDay } from './time';
import { setVendorZone, UTC, vendorZone } from './timeZone';

afterEach(() => setVendorZone(UTC));

test.each([
  ['has 23 hours', 'America/Los_Angeles', '2027-03-14', '2027-03-14T08:00', '2027-03-15T06:59'],
  ['has 25 hours', 'America/Los_Angeles', '2027-11-07', '2027-11-07T07:00', '2027-11-08T07:59'],
  ['has no midnight', 'America/Sao_Paulo', '2017-10-15', '2017-10-15T03:00', '2017-10-16T01:59'],
  ['repeats its last hour', 'America/Sao_Paulo', '2018-02-17', '2018-02-17T02:00', '2018-02-18T02:59'],
  ['repeats its first hour', 'America/Havana', '2023-11-05', '2023-11-05T04:00', '2023-11-06T04:59'],
  ['begins at a quarter past', 'Asia/Kathmandu', '2027-01-01', '2026-12-31T18:15', '2027-01-01T18:14'],
  ['is 14 hours ahead', 'Pacific/Kiritimati', '2027-12-31', '2027-12-30T10:00', '2027-12-31T09:59'],
])('a day that %s begins and ends in its zone', (_, zone, date, start, end) => {
  setVendorZone(zone);
  const [first, last] = [startOfDay(date), endOfDay(date)];
  expect([first, last]).toEqual([`${start}:00.000Z`, `${end}:59.999Z`]);
  expect([dateInputValue(first), dateInputValue(last), sheetStart(first), sheetEnd(last)]).toEqual(Array(4).fill(date));
});

test('the end of a day of another zone is exported as a time in UTC', () => {
  setVendorZone('Asia/Tokyo');
  const end = endOfDay('2027-06-30', UTC);
  expect([dateText(end), sheetEnd(end)]).toEqual(['1 Jul 2027', '2027-07-01 00:00:00']);
  expect([dateText(end, UTC), sheetEnd(end, UTC)]).toEqual(['30 Jun 2027', '2027-06-30']);
});

test.each(['', '275760-09-13'])('the date "%s" is left for the server to refuse', (date) => {
  expect(endOfDay(date)).toBe(date);
});

test('an unknown zone is replaced by UTC', () => {
  setVendorZone('Mars/Olympus');
  expect(vendorZone()).toBe(UTC);
});
