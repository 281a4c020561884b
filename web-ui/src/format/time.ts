// Dates, times and durations as text.
import { formatByZone, vendorZone } from './timeZone';

const UNITS: [Intl.RelativeTimeFormatUnit, number][] = [
  ['year', 365 * 86_400],
  ['month', 30 * 86_400],
  ['day', 86_400],
  ['hour', 3600],
  ['minute', 60],
  ['second', 1],
];
/** Future times switch to a larger unit later, because contracts are planned in days and months. */
const UNITS_AHEAD: typeof UNITS = [['year', 730 * 86_400], ['month', 60 * 86_400], ...UNITS.slice(2)];
const narrow = new Intl.RelativeTimeFormat('en', { numeric: 'auto', style: 'narrow' });
const long = new Intl.RelativeTimeFormat('en', { style: 'long' });
const full = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });
const fullIn = formatByZone({ dateStyle: 'medium', timeStyle: 'medium' });
const dayIn = formatByZone({ dateStyle: 'medium' });
const digitsIn = formatByZone({ year: 'numeric', month: '2-digit', day: '2-digit' });

/** Such as "3m ago", "now" or "in 2 days". Past times are rounded down, future times to the nearest unit. */
export function relativeTime(time: string, now = Date.now()): string {
  const seconds = (Date.parse(time) - now) / 1000;
  if (Math.abs(seconds) < 3) return 'now';
  const units = seconds > 0 ? UNITS_AHEAD : UNITS;
  const [unit] = units.find(([, least]) => Math.abs(seconds) >= least * 0.999) ?? ['second'];
  const count = seconds / (UNITS.find(([name]) => name === unit)?.[1] ?? 1);
  // The narrow style would say "last yr." and "2mo ago".
  const past = unit === 'year' || unit === 'month' ? long : narrow;
  return count > 0 ? long.format(Math.round(count), unit) : past.format(Math.trunc(count), unit);
}

/** Formats a time in the reader's time zone, with the zone's name. */
export const dateTimeText = (time: string) => full.format(new Date(time));

/** Rewrites the ISO timestamps in a server message in the console's usual format. */
export const withReadableTimes = (text: string) => text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, dateTimeText);

/** Rewrites the dates in a server's sentence, such as 2027-01-31, in the console's usual format. */
export const withReadableDays = (text: string) =>
  text.replace(/(?<= )\d{4}-\d\d-\d\d\b/g, (day) => (Date.parse(day) ? dateText(day, 'UTC') : day));

/** Formats a time in the given zone, with the zone's name. */
export const zonedTimeText = (time: string, zone = vendorZone()) => `${fullIn(zone).format(new Date(time))} ${zone}`;

/** The date of a time. It does not depend on the reader's zone, so that all readers see the same one. */
export const dateText = (time: string, zone = vendorZone()) => dayIn(zone).format(new Date(time));

/** A number of seconds as text, such as "6 min" or "1 day 2 h". */
export function durationText(seconds: number): string {
  const parts: [number, string][] = [
    [Math.floor(seconds / 86_400), seconds >= 172_800 ? ' days' : ' day'],
    [Math.floor((seconds % 86_400) / 3600), ' h'],
    [Math.floor((seconds % 3600) / 60), ' min'],
    [Math.floor(seconds % 60), ' s'],
  ];
  const texts = parts.filter(([count]) => count > 0).map(([count, unit]) => `${count}${unit}`);
  return texts.slice(0, 2).join(' ') || '0 s';
}

/** A date such as "2027-01-31". */
function dateAt(ms: number, zone: string): string {
  const parts = Object.fromEntries(
    digitsIn(zone)
      .formatToParts(ms)
      .map(({ type, value }) => [type, value]),
  );
  return `${parts.year?.padStart(4, '0')}-${parts.month}-${parts.day}`;
}

const MINUTE_MS = 60_000;
const MINUTES_PER_DAY = 1440;

/**
 * The first moment of the day that is `days` after a date. It is found by bisection, because a change of the clocks can
 * skip or repeat midnight.
 */
function dayBegins(date: string, days: number, zone: string): number {
  const inUtc = Date.parse(date) / MINUTE_MS + days * MINUTES_PER_DAY;
  let [before, within] = [inUtc - MINUTES_PER_DAY, inUtc + MINUTES_PER_DAY];
  while (within - before > 1) {
    const middle = Math.floor((before + within) / 2);
    if (Date.parse(dateAt(middle * MINUTE_MS, zone)) < inUtc * MINUTE_MS) before = middle;
    else within = middle;
  }
  return within * MINUTE_MS;
}

/** Whether a value is a date. A date input can also be empty. */
export const isDate = (value: string) => /^\d{4}-\d\d-\d\d$/.test(value);

/** The last moment of a date, because a license that ends on a date is valid for that whole day. */
export const endOfDay = (date: string, zone = vendorZone()) =>
  isDate(date) ? new Date(dayBegins(date, 1, zone) - 1).toISOString() : date;

/** The first moment of a date. */
export const startOfDay = (date: string, zone = vendorZone()) =>
  isDate(date) ? new Date(dayBegins(date, 0, zone)).toISOString() : date;

/** The value of a date input for a time. */
export const dateInputValue = (time: string | null | undefined, zone = vendorZone()) =>
  time ? dateAt(Date.parse(time), zone) : '';

/** Today's date, as the value of a date input. */
export const today = (zone = vendorZone()) => dateAt(Date.now(), zone);

/** The date that begins (-1) or ends (1) at exactly this time, if there is one. */
export function wholeDay(time: string, edge: -1 | 1, zone = vendorZone()): string | undefined {
  const date = dateInputValue(time, zone);
  return dateAt(Date.parse(time) + edge, zone) === date ? undefined : date;
}

/** Adds months to a date such as "2027-01-31". A day that the month does not have becomes its last one. */
export function addMonths(date: string, months: number): string {
  const [year = 0, month = 1, dayOfMonth = 1] = date.split('-').map(Number);
  const last = new Date(Date.UTC(year, month + months, 0)).getUTCDate();
  return new Date(Date.UTC(year, month - 1 + months, Math.min(dayOfMonth, last))).toISOString().slice(0, 10);
}

export const MINUTE = 60;
export const HOUR = 3600;
export const DAY = 86_400;

/** The value of a number input for seconds, in days or hours. */
export const inUnits = (seconds: number | null | undefined, unit: number): number | '' =>
  seconds ? seconds / unit : '';

/** The reverse of `inUnits`. */
export const toSeconds = (count: number | '', unit: number) => (count === '' ? undefined : Math.round(count * unit));
