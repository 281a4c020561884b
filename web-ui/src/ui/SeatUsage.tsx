// How much of a limit is taken, as a bar and in words.
import type { Schemas } from '../api/client';
import type { License } from '../api/queries';
import { type Count, KINDS, scarceKind, shareOf } from '../format/kinds';
import { isUnlimited, seatNumber } from '../format/seats';

export function Counted({ count, more }: { count: Count; more?: string }) {
  const [used, ...rest] = count.text.split(' ');
  return (
    <span className="seats">
      <span>
        {used} <span className="dim">{[rest.join(' '), more].filter(Boolean).join(', ')}</span>
      </span>
      <CountBar count={count} />
    </span>
  );
}

export function SeatUsage({ inUse: used, limit }: { inUse: number; limit: number }) {
  const text = `${used.toLocaleString('en')} ${isUnlimited(limit) ? '(no limit)' : `of ${seatNumber(limit)}`}`;
  return <Counted count={{ used, limit: isUnlimited(limit) ? null : limit, text }} />;
}

/** The seat or unit count that is closest to its limit, and how many requests wait. */
export function LicenseCount({ license }: { license: License }) {
  return <Counted count={license.count} more={license.waiting ? `${license.waiting} waiting` : undefined} />;
}

/** `LicenseCount` as an entry of a `FactList`. */
export const countFact = (license: License) => ({
  [KINDS[scarceKind(license)].counted]: <LicenseCount license={license} />,
});

/** The most totals that a table cell shows for a group of licenses. */
const TOTALS_MAX = 6;

export function Totals({ totals = [] }: { totals?: Schemas['Total'][] }) {
  return (
    <div className="totals">
      {totals.slice(0, TOTALS_MAX).map((total) => (
        <Counted key={`${total.kind} ${total.unit}`} count={total} />
      ))}
      {totals.length > TOTALS_MAX && <span className="dim">and {totals.length - TOTALS_MAX} more</span>}
    </div>
  );
}

/** A usage bar. It is normal that all computers or named seats are taken, so their full bar has no warning colour. */
export function CountBar({ count }: { count: Count }) {
  const share = shareOf(count);
  const warns = share >= 1 && !['computers', 'named seats'].includes(count.unit ?? '');
  if (count.limit == null) return null;
  return (
    <span className="bar" aria-hidden>
      <div data-full={warns || undefined} style={{ width: `${share * 100}%` }} />
    </span>
  );
}
