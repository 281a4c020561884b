import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { dateText, durationText } from './time';
import { UTC, vendorZone } from './timeZone';

/** Such as "Example GmbH: CODITECT Team". */
export const licenseName = ({ customer, product, plan }: Pick<License, 'customer' | 'product' | 'plan'>) =>
  `${customer.name}: ${product.name} ${plan.name}`;

export const replacedText = ({ key_hint, replaced_at }: Schemas['ReplacedKey']) =>
  `The key …${key_hint} was replaced on ${dateText(replaced_at)}.`;

/** Says when a key was replaced, if a search text ends like it. */
export function replacedKeyIn(search: string, { replaced_keys }: License) {
  const key = replaced_keys?.find(({ key_hint }) => search.toUpperCase().endsWith(key_hint.toUpperCase()));
  return key && replacedText(key);
}

/** Such as "365 days after first use". */
export const firstUseTerm = (seconds: number) => `${durationText(seconds)} after first use`;

/** The term from first use, while it has not started. */
export const waitingTerm = ({ term }: Pick<License, 'term'>) =>
  term && !term.started_at ? firstUseTerm(term.seconds) : undefined;

/** The optional dates of a license, keyed by their labels, and the time zone unless it is UTC. */
export const furtherDates = ({ term, late_seconds, updates_until, updates_seconds }: License) => ({
  ...(vendorZone() !== UTC && { 'Time zone': vendorZone() }),
  ...(term?.started_at && { 'First used': dateText(term.started_at) }),
  ...(late_seconds && { 'Late period': durationText(late_seconds) }),
  ...(updates_until && { 'Updates until': dateText(updates_until, UTC) }),
  ...(updates_seconds && { 'Updates until': firstUseTerm(updates_seconds) }),
});

/** What follows a license's end date, such as ", then Free". Empty if the license expires. */
export const thenText = ({ falls_back_to }: Pick<License, 'falls_back_to'>) =>
  falls_back_to ? `, then ${falls_back_to.name}` : '';

/** A license's status and end, for the message after a change. */
export function standingText(license: License): string {
  const { status, expires_at } = license;
  if (status === 'revoked') return 'The license is revoked.';
  const term = waitingTerm(license);
  const end = expires_at ? dateText(expires_at) : term;
  if (status === 'expired') return `The license does not work, because it expired on ${end}.`;
  if (status === 'suspended') return `The license is suspended${end ? `, and its end is ${end}` : ''}.`;
  const state = status === 'active' ? 'is active' : `starts on ${dateText(license.starts_at)}`;
  const ends = end ? `ends ${expires_at ? 'on ' : ''}${end}${thenText(license)}` : 'never ends';
  return overdueText(license) ?? `The license ${state}, and ${ends}.`;
}

/** Whether a license works, and for how long. */
export function worksText({ status, expires_at, plan, falls_back_to, fell_back }: License): string {
  if (status !== 'active') return 'The license cannot be used now.';
  if (fell_back) return `The license is now on ${plan.name}.`;
  if (!expires_at) return 'The license works as before.';
  return falls_back_to
    ? `The license has ${plan.name} until ${dateText(expires_at)}, and then continues on ${falls_back_to.name}.`
    : `The license works until ${dateText(expires_at)}.`;
}

/** Explains what being overdue means for the license. Undefined if it is not overdue. */
export function overdueText({ status, overdue, expires_at, late_seconds, falls_back_to }: License): string | undefined {
  if (!overdue || !expires_at || status !== 'active') return;
  const last = new Date(Date.parse(expires_at) + (late_seconds ?? 0) * 1000).toISOString();
  const then = falls_back_to ? `continues on ${falls_back_to.name}` : 'stops';
  return `The license ended on ${dateText(expires_at)}. It works until ${dateText(last)}, and then ${then} unless it is renewed.`;
}

/** Why a license is suspended or revoked: what staff wrote, and a sentence for each other cause. */
export function reasonText({ reason, suspensions = [] }: License) {
  const active = suspensions.filter(({ overridden }) => !overridden);
  return active.length > 0 ? active.map(({ note, text }) => note ?? text).join(' · ') : reason;
}

/** The entitlements as entries of a `FactList`. */
export const entitlementFacts = ({ entitlements }: License) =>
  Object.fromEntries(
    Object.entries(entitlements).map(([name, value]) => [name, value === true ? 'yes' : String(value)]),
  );
