// After a purchase: the key, how to use it, and the first seat. Only the buyer's admins get an answer.

import { Button, Group, Loader, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, Navigate, useSearch } from '@tanstack/react-router';
import { GetStarted } from '../../activation/GetStarted';
import { activationOf } from '../../api/activation';
import { api, body, Problem } from '../../api/client';
import { queries } from '../../api/queries';
import { Computers } from '../../computers/Computers';
import { includedText } from '../../format/kinds';
import { countsComputers, seatCount, seatNoun } from '../../format/seats';
import { dateText } from '../../format/time';
import { UTC } from '../../format/timeZone';
import { LiveSeatTable } from '../../seats/LiveSeatTable';
import { hasNamedSeats, NamedSeats } from '../../seats/NamedSeats';
import { Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { ShopLayout } from './ShopLayout';

export function Page() {
  const { session, license, mailed } = useSearch({ from: '/buy/done' });
  if (session) return <Purchase id={session} />;
  if (!license) return <Navigate to="/buy" replace />;
  return <Ready id={license} mailed={mailed} />;
}

function Purchase({ id }: { id: string }) {
  const purchase = useQuery({
    queryKey: ['purchase', id],
    queryFn: () => body(api.POST('/api/v1/billing/purchases/{id}/complete', { params: { path: { id } } })),
    gcTime: 0,
    staleTime: ({ state }) => (state.data?.status === 'complete' ? 'static' : 0),
    refetchInterval: ({ state: { data, error, dataUpdateCount, errorUpdateCount } }) => {
      const waits = error instanceof Problem ? error.isTemporary : data?.status === 'pending';
      // A bank debit takes days, and each call counts against Stripe's limits.
      return waits && Math.min(300_000, 1000 * 1.3 ** (dataUpdateCount + errorUpdateCount));
    },
  });
  const { status, license_id, key, mailed, checkout_url, buys } = purchase.data ?? {};
  if (status === 'complete' && license_id) {
    if (buys && buys !== 'license') return <Added id={license_id} buys={buys} />;
    return <Ready id={license_id} mailed={mailed} known={key} />;
  }
  return (
    <ShopLayout title="Your order" narrow>
      <QueryResult query={purchase}>
        {() => (
          <Panel>
            {status === 'pending' ? (
              <EmptyState title="Waiting for the payment to be confirmed" action={<Loader size="sm" />}>
                A card takes seconds; a bank debit can take days. You can close this page: your order will be under{' '}
                <Link to="/portal/billing">Billing</Link>.
              </EmptyState>
            ) : checkout_url ? (
              <EmptyState title="This order is not paid yet" action={<a href={checkout_url}>Continue to payment</a>} />
            ) : (
              <EmptyState title="This order has expired" action={<Link to="/buy">Back to the plans</Link>}>
                It was not paid, or its payment has failed. You can order again.
              </EmptyState>
            )}
          </Panel>
        )}
      </QueryResult>
    </ShopLayout>
  );
}

/** After a payment for a license that the buyer already has. */
function Added({ id, buys }: { id: string; buys: 'seats' | 'updates' | 'upgrade' }) {
  const query = useQuery({ ...queries.license(id), staleTime: 0 });
  return (
    <ShopLayout title={buys === 'updates' ? 'Your updates are renewed' : 'Your license is updated'} narrow>
      <QueryResult query={query}>
        {(license) => (
          <Panel>
            <EmptyState
              title={
                buys === 'updates' && license.updates_until
                  ? `${license.product.name} has updates until ${dateText(license.updates_until, UTC)}`
                  : `${license.product.name} ${license.plan.name} is for ${seatCount(license.seats.limit, seatNoun(license))}`
              }
              action={
                <Link to="/portal/licenses/$id" params={{ id }}>
                  Open the license
                </Link>
              }
            >
              Your key stays the same, and you do not need to enter it again.
            </EmptyState>
          </Panel>
        )}
      </QueryResult>
    </ShopLayout>
  );
}

function Ready({ id, mailed, known }: { id: string; mailed?: boolean; known?: string | null }) {
  const query = useQuery(queries.license(id));
  const license = query.data;
  const { can_show_key: canShow, admins = [] } = useQuery(activationOf(id)).data ?? {};
  const to = license?.customer_email ?? (admins.length === 1 ? admins[0]?.email : "your team's first admin");
  return (
    <ShopLayout
      title="Your license is ready"
      about={
        license &&
        `${license.product.name} ${license.plan.name} with ${includedText(license.seats.limit - license.seats.overage, seatNoun(license), license.units)}`
      }
      narrow
    >
      <Panel title="Your license key">
        <Text size="sm" mb="sm">
          {canShow === false && 'Keep using the key that you already have.'}
          {canShow && (
            <>
              {mailed && license && `It was sent to ${to} too. `}Until you replace it, you can see it again on{' '}
              <Link to="/portal/licenses/$id" params={{ id }}>
                the page of your license
              </Link>
              .
            </>
          )}
        </Text>
        <QueryResult query={query}>{(license) => <GetStarted license={license} known={known} isOpen />}</QueryResult>
      </Panel>
      {license && hasNamedSeats(license) && <NamedSeats license={license} />}
      {license && countsComputers(license) && <Computers license={license} />}
      {license && !countsComputers(license) && (
        <Panel title="Live seats" flush>
          <LiveSeatTable
            label="Live seats"
            of="license"
            filter={{ license: id }}
            empty={
              <EmptyState title="Waiting for your first seat">
                Start {license?.product.name ?? 'the application'} with your key. Your computer then appears here.
              </EmptyState>
            }
          />
        </Panel>
      )}
      {license && !countsComputers(license) && (
        <Group justify="center">
          <Button component={Link} to="/portal/team" variant="default" size="sm">
            Invite your team
          </Button>
        </Group>
      )}
    </ShopLayout>
  );
}
