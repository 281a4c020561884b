// The time of a license as consecutive parts, for its bar.
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { DAY, dateText, durationText } from './time';

type Part = Pick<Schemas['OriginPart'], 'from' | 'until' | 'text'> & { kind: Schemas['OriginKind'] | 'late' };
type Dates = Pick<
  License,
  'starts_at' | 'expires_at' | 'late_seconds' | 'origins' | 'falls_back_to' | 'fell_back' | 'ends_with_grant'
>;

/** The parts in their order. One without `until` has no end, unless nothing was paid. */
export function timeParts(license: Dates, plan: string): Part[] {
  const { expires_at, late_seconds, origins, falls_back_to, fell_back } = license;
  const end = fell_back?.at ?? expires_at;
  const source = license.ends_with_grant ? ", the end of the site's grant" : '';
  const parts: Part[] = origins?.end.parts.filter(({ kind }) => kind !== 'free') ?? [
    { kind: 'sold', until: end, text: end ? `Valid until ${dateText(end)}${source}` : 'Valid without an end' },
  ];
  if (end && late_seconds) {
    const until = new Date(Date.parse(end) + late_seconds * 1000).toISOString();
    parts.push({ kind: 'late', until, text: `Late period of ${durationText(late_seconds)}` });
  }
  const free = fell_back ? plan : falls_back_to?.name;
  return free ? [...parts, { kind: 'free', text: `Then ${free}, without an end` }] : parts;
}

/** The stretches of the bar, which always reaches today. `today` is the place of today in a stretch, from 0 to 1. */
export function stretches(license: Dates, now: number) {
  const time = (text?: string | null) => (text ? Date.parse(text) : Number.POSITIVE_INFINITY);
  const [start, end] = [time(license.starts_at), time(license.fell_back?.at ?? license.expires_at)];
  const all: { kind: Part['kind'] | 'none'; from: number; until: number }[] = [];
  const add = (kind: Part['kind'] | 'none', until: number) => {
    const from = all.at(-1)?.until ?? Math.min(start, now);
    if (until > from) all.push({ kind, from, until });
  };
  add('none', start);
  for (const { kind, from, until } of timeParts(license, '')) {
    if (from) add('none', time(from));
    // An end that staff have set can cut the paid time short.
    if (kind === 'late' || kind === 'free') add(kind, time(until));
    else if (until || (kind !== 'unpaid' && kind !== 'returned')) add(kind, Math.min(time(until), end));
  }
  add('none', now + 1);
  // A stretch without an end is drawn a little beyond today and beyond its start.
  const drawn = (from: number) => Math.max(from, now) + Math.max(Math.max(from, now) - start, 30 * DAY * 1000) / 4;
  return all.map(({ kind, from, until }) => {
    const length = (Number.isFinite(until) ? until : drawn(from)) - from;
    return {
      kind,
      length,
      isOpen: !Number.isFinite(until),
      today: from <= now && now < until && (now - from) / length,
    };
  });
}
