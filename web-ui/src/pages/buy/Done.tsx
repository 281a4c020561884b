// After a purchase: the key, how to use it, and the first seat. Only the buyer's admins get an answer.

import { Button, Group, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, Navigate, useSearch } from '@tanstack/react-router';
import { GetStarted } from '../../activation/GetStarted';
import { activationOf } from '../../api/activation';
import { api, body } from '../../api/client';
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
import { GuestDone } from './GuestDone';
import { ShopLayout } from './ShopLayout';
import { UNTIL_COMPLETE, Unfinished } from './Unfinished';

export function Page() {
  const { session, license, mailed, guest } = useSearch({ from: '/buy/done' });
  if (session) return guest ? <GuestDone id={session} /> : <Purchase id={session} />;
  if (!license) return <Navigate to="/buy" replace />;
  return <Ready id={license} mailed={mailed} />;
}

function Purchase({ id }: { id: string }) {
  const purchase = useQuery({
    queryKey: ['purchase', id],
    queryFn: () => body(api.POST('/api/v1/billing/purchases/{id}/complete', { params: { path: { id } } })),
    ...UNTIL_COMPLETE,
  });
  const { status, license_id, key, mailed, buys } = purchase.data ?? {};
  if (status === 'complete' && license_id) {
    if (buys && buys !== 'license') return <Added id={license_id} buys={buys} />;
    return <Ready id={license_id} mailed={mailed} known={key} />;
  }
  return (
    <ShopLayout title="Your order" narrow>
      <Unfinished query={purchase}>
        your order will be under <Link to="/portal/billing">Billing</Link>
      </Unfinished>
    </ShopLayout>
  );
}

/** After a payment for a license that the buyer already has. */
function Added({ id, buys }: { id: string; buys: 'seats' | 'updates' | 'upgrade' | 'top_up' }) {
  const query = useQuery({ ...queries.license(id), staleTime: 0 });
  return (
    <ShopLayout title={buys === 'updates' ? 'Your updates are renewed' : 'Your license is updated'} narrow>
      <QueryResult query={query}>
        {(license) => (
          <Panel>
            <EmptyState
              title={
                buys === 'top_up'
                  ? `Your top-up for ${license.product.name} is ready to use`
                  : buys === 'updates' && license.updates_until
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
              {mailed && license && `We are also mailing it to ${to}. `}Until you replace it, you can see it again on{' '}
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
