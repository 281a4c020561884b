// The customer's licenses with their seats and end dates.

import { Text, VisuallyHidden } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { billing } from '../../api/billing';
import { type License, queries } from '../../api/queries';
import { useAccount } from '../../auth/login';
import { FailedPaymentBanner } from '../../billing/FailedPaymentBanner';
import { FreePlanNotice } from '../../billing/FreePlanNotice';
import { LastDay, LicenseEnd } from '../../billing/LicenseEnd';
import { billingText } from '../../format/billing';
import { scarceKind, shareOf } from '../../format/kinds';
import { waitingTerm } from '../../format/license';
import { dateText } from '../../format/time';
import { UTC } from '../../format/timeZone';
import { useHoldings } from '../../shell/usePages';
import { LicenseStatus } from '../../ui/licenseColumns';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState, Loading, QueryResult } from '../../ui/QueryResult';
import { CountBar } from '../../ui/SeatUsage';
import { OneLicense } from './LicenseDetail';

export function Page() {
  const licenses = useQuery({ ...queries.allLicenses, refetchInterval: 5000 });
  const { licenses: own, isKnown, isPrivate } = useHoldings();
  if (!isKnown)
    return (
      <>
        <VisuallyHidden component="h1">Loading</VisuallyHidden>
        <Loading />
      </>
    );
  if (isPrivate && own.length === 1 && own[0]) return <OneLicense id={own[0].id} />;
  return (
    <PageLayout title="My licenses" about={<CustomerName />}>
      <QueryResult query={licenses}>
        {({ items }) =>
          items.length === 0 ? (
            <Panel>
              <NoLicenses />
            </Panel>
          ) : (
            <>
              {items.map((license) => (
                <FailedPaymentBanner key={license.id} license={license} />
              ))}
              {items.map((license) => (
                <FreePlanNotice key={license.id} license={license} />
              ))}
              <div className="cards licenses">
                {[...items].sort(byUse).map((license) => (
                  <Card key={license.id} license={license} />
                ))}
              </div>
            </>
          )
        }
      </QueryResult>
    </PageLayout>
  );
}

function NoLicenses() {
  const isSelling = Boolean(useQuery(billing.offers).data?.items.length);
  return (
    <EmptyState title="No licenses">
      {isSelling ? <Link to="/buy">Choose a plan</Link> : 'Your licenses appear here when your vendor creates them.'}
    </EmptyState>
  );
}

function CustomerName() {
  const id = useAccount()?.customer ?? '';
  const customer = useQuery({ ...queries.customer(id), enabled: id !== '', staleTime: 60_000 });
  return customer.data?.name ?? null;
}

/** Sorts active licenses first, the fullest at the top. */
function byUse(one: License, other: License): number {
  const rank = (license: License) => (license.status === 'active' ? 1 + shareOf(license.count) : 0);
  return rank(other) - rank(one);
}

function stateOf(license: License): string {
  const { used, limit } = license.count;
  const waiting = license.waiting ? `${license.waiting} waiting. ` : '';
  if (limit == null) return waiting;
  if (used < limit) return `${(limit - used).toLocaleString('en')} free. ${waiting}`;
  return `All are ${{ named: 'assigned', activation: 'activated', floating: 'in use', units: 'in use', trial: 'in use' }[scarceKind(license)]}. ${waiting}`;
}

function Card({ license }: { license: License }) {
  const { status } = license;
  const count = license.count;
  const [used, ...rest] = count.text.split(' ');
  const billed = billingText(license);
  return (
    <section className="panel license-card" aria-label={`${license.product.name} ${license.plan.name}`}>
      <div className="inside">
        <div className="license-head">
          <h2 className="license-name">
            <Link to="/portal/licenses/$id" params={{ id: license.id }}>
              {license.product.name} {license.plan.name}
            </Link>
          </h2>
          <LicenseStatus status={status} overdue={license.overdue} />
        </div>
        <div className="statistic">
          {used} <small>{rest.join(' ')}</small>
        </div>
        <div className="card-bar">
          <CountBar count={count} />
        </div>
        <Text size="xs" c="dimmed" component="div">
          {status === 'active' && stateOf(license)}
          {!billed && <End license={license} />}
          {license.updates_until && ` Updates until ${dateText(license.updates_until, UTC)}.`}{' '}
          <span className="whole">Key …{license.key_hint}</span>
        </Text>
        {billed && (
          <Text size="sm" mt={6} component="div">
            <LicenseEnd license={license} />
          </Text>
        )}
      </div>
    </section>
  );
}

function End({ license }: { license: License }) {
  const [time, term] = [license.expires_at, waitingTerm(license)];
  if (term) return `Ends ${term}.`;
  if (!time) return 'Never ends.';
  return (
    <>
      {Date.parse(time) < Date.now() ? 'Ended' : 'Ends'} <LastDay license={license} />.
    </>
  );
}
