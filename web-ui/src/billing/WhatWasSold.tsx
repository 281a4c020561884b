// Shows staff why a license ends when it does, and where its other values come from.
import { useQuery } from '@tanstack/react-query';
import type { License } from '../api/queries';
import { waitingTerm } from '../format/license';
import { isUnlimited, seatCount, seatNoun } from '../format/seats';
import { stretches, timeParts } from '../format/soldTime';
import { dateText } from '../format/time';
import { meters } from '../meters/queries';
import { FactList } from '../ui/FactList';
import { Panel } from '../ui/PageLayout';

const SELLERS = { staff: 'Staff', subscription: 'Subscription', one_time: 'One-time payment', shop: 'Another shop' };

export function WhatWasSold({ license }: { license: License }) {
  const { origins, reduction, status } = license;
  const hasMeters = Boolean(license.meters?.length);
  const own = useQuery({ ...meters.ofLicense(license.id), enabled: hasMeters }).data?.items ?? [];
  const resets = (hasMeters && status === 'active' ? own : []).map(({ name, resets_at, awaits_renewal }) => [
    `Next reset of ${name}`,
    [resets_at && dateText(resets_at), awaits_renewal && 'with the renewal'].filter(Boolean).join(', ') || 'never',
  ]);
  if (status === 'revoked') return null;
  return (
    <Panel title="What was sold">
      {waitingTerm(license) ? <p>The term begins with the first use.</p> : <TimeBar license={license} />}
      <FactList
        wide={['Waiting reduction']}
        facts={{
          ...(origins && {
            Seller: SELLERS[origins.seller],
            Plan: origins.plan.text,
            ...(!isUnlimited(license.seats.limit) && { [`Number of ${seatNoun(license)}s`]: origins.seats.text }),
            Updates: origins.updates.text,
          }),
          ...(reduction && {
            'Waiting reduction': `From ${dateText(reduction.at)}: ${reduction.plan.name} with ${seatCount(reduction.seats, seatNoun(license))}`,
          }),
          ...Object.fromEntries(resets),
        }}
      />
    </Panel>
  );
}

/** The list below the bar says the same in words. */
function TimeBar({ license }: { license: License }) {
  return (
    <div className="sold-time">
      <div aria-hidden>
        {stretches(license, Date.now()).map(({ kind, length, isOpen, today }, place) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a kind can occur twice
          <div key={place} data-time={kind} data-open={isOpen || undefined} style={{ flexGrow: length }}>
            {today !== false && <b style={{ left: `${today * 100}%` }} />}
          </div>
        ))}
      </div>
      <ol aria-label="Parts of the license's time">
        <li>From {dateText(license.starts_at)}</li>
        {timeParts(license, license.plan.name).map(({ kind, until, text }) => (
          <li key={text} data-time={kind}>
            {text}
            {until && !text.includes('until') && `, until ${dateText(until)}`}
          </li>
        ))}
      </ol>
    </div>
  );
}
