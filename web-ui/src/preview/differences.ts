// The values that differ between the two sides of a preview, as text.
import type { Schemas } from '../api/client';
import { firstUseTerm, waitingTerm } from '../format/license';
import { seatNumber } from '../format/seats';
import { dateText, durationText } from '../format/time';
import { UTC } from '../format/timeZone';
import { grouped } from '../meters/text';
import type { Difference } from '../ui/DiffTable';

type Side = Schemas['PreviewedLicense'];
type Facts = { [label: string]: string | undefined };

/** Which words the reader knows. */
export interface Wording {
  hasComputers: boolean;
  isForBuyer?: boolean;
}

function licenseFacts(license: Side, { hasComputers, isForBuyer }: Wording): Facts {
  const { expires_at, extra_seats: extra, late_seconds, updates_until, updates_seconds } = license;
  const suspensions = license.suspensions.filter(({ overridden }) => !overridden);
  const entitlements = Object.entries(license.entitlements);
  const updates = updates_seconds ? firstUseTerm(updates_seconds) : 'no end';
  return {
    Status: license.overdue && license.status === 'active' ? 'overdue' : license.status.replace('_', ' '),
    Suspensions: suspensions.map(({ cause }) => CAUSES[cause]).join(', '),
    Customer: license.customer.name,
    Plan: license.plan.name,
    Ends: expires_at ? dateText(expires_at) : (waitingTerm(license) ?? 'never'),
    'Late period': late_seconds ? durationText(late_seconds) : undefined,
    'Updates until': updates_until ? dateText(updates_until, UTC) : updates,
    [hasComputers ? 'Computers' : 'Seats']: seatNumber(license.seats),
    [hasComputers ? 'Extra computers' : 'Extra seats']: extra
      ? `${grouped(extra.seats)} until ${dateText(extra.until)}`
      : undefined,
    ...Object.fromEntries(
      Object.entries(license.units).map(([name, amount]) => [`Amount of ${name}`, grouped(amount)]),
    ),
    ...Object.fromEntries(
      entitlements.map(([name, value]) => [
        `${isForBuyer ? 'Feature' : 'Entitlement'} ${name}`,
        value === true ? 'yes' : `${value}`,
      ]),
    ),
  };
}

const CAUSES: { [cause in Schemas['SuspensionCause']]: string } = {
  staff: 'by staff',
  import: 'by an import',
  batch: 'with its batch',
  paused: 'subscription paused',
  disputed: 'payment disputed',
  not_granted: 'not in the grant',
};

function meterFacts({ meters }: Side, name: string): Facts {
  const meter = meters.find((meter) => meter.name === name);
  if (!meter) return {};
  return {
    [`${name}: allowance`]: meter.allowance == null ? 'unlimited' : grouped(meter.allowance),
    [`${name}: used`]: grouped(meter.used),
    [`${name}: left`]: meter.left == null ? 'unlimited' : grouped(meter.left),
    [`${name}: next reset`]: meter.resets_at ? dateText(meter.resets_at) : undefined,
  };
}

const compare = (before: Facts, after: Facts): Difference[] =>
  Object.keys({ ...before, ...after }).map((name) => ({
    name,
    before: before[name] || 'none',
    after: after[name] || 'none',
  }));

export const differs = ({ before, after }: Difference) => before !== after;

/** A meter that changes is shown with all its values, because they explain each other. */
export function differences({ before, after }: { before: Side; after: Side }, wording: Wording): Difference[] {
  const names = new Set([...before.meters, ...after.meters].map(({ name }) => name));
  const meters = [...names].map((name) => compare(meterFacts(before, name), meterFacts(after, name)));
  return [
    ...compare(licenseFacts(before, wording), licenseFacts(after, wording)).filter(differs),
    ...meters.filter((rows) => rows.some(differs)).flat(),
  ];
}
