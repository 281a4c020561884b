// One of the customer's licenses: seats, users, usage, and a new key.

import { Button, Menu, SegmentedControl, Text } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { GetStarted } from '../../activation/GetStarted';
import { NewKeyDialog } from '../../activation/NewKeyDialog';
import { TeamAdmins } from '../../activation/TeamAdmins';
import { activationOf } from '../../api/activation';
import { startOfPeriod } from '../../api/analytics';
import { billing } from '../../api/billing';
import { Problem } from '../../api/client';
import { type License, queries } from '../../api/queries';
import { refusals } from '../../api/refusals';
import { usePermissions } from '../../auth/login';
import { BuyMoreButton } from '../../billing/BuyMoreButton';
import { FailedPaymentBanner } from '../../billing/FailedPaymentBanner';
import { FreePlanNotice } from '../../billing/FreePlanNotice';
import { LicenseEnd } from '../../billing/LicenseEnd';
import { SubscriptionPanel } from '../../billing/SubscriptionPanel';
import { ActivationsPlot } from '../../computers/ActivationsPlot';
import { Computers } from '../../computers/Computers';
import { billingText } from '../../format/billing';
import { entitlementFacts, furtherDates, overdueText, reasonText } from '../../format/license';
import { money } from '../../format/price';
import { attemptCount, quantity } from '../../format/refusal';
import { countsComputers, isUnlimited } from '../../format/seats';
import { dateText } from '../../format/time';
import { RotateKeyForm } from '../../forms/RotateKeyForm';
import { LicenseMeters } from '../../meters/LicenseMeters';
import { PeakChart, refusedAttempts } from '../../plots/PeakChart';
import { BorrowedSeats, hasLoans } from '../../seats/BorrowedSeats';
import { LiveSeatTable } from '../../seats/LiveSeatTable';
import { hasNamedSeats, NamedSeats } from '../../seats/NamedSeats';
import { OfflineApps } from '../../seats/OfflineApps';
import { TemporaryTerms } from '../../seats/TemporaryTerms';
import { Sharing } from '../../sharing/Sharing';
import { useHoldings } from '../../shell/usePages';
import { Callout } from '../../ui/Callout';
import { ShortId } from '../../ui/CopyIcon';
import { FactList } from '../../ui/FactList';
import { LicenseStatus } from '../../ui/licenseColumns';
import { MoreMenu } from '../../ui/MoreMenu';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState, Loading, QueryResult, ResourcePage } from '../../ui/QueryResult';
import { portalRefusalColumns } from '../../ui/refusalColumns';
import { countFact } from '../../ui/SeatUsage';
import { PagedTable } from '../../ui/Table';
import { useDialog } from '../../ui/useDialog';
import { SharedStatistics } from '../../usage/SharedStatistics';
import { EndedUpdates } from './EndedUpdates';
import { OtherPurchases } from './OtherPurchases';
import { UsedUpMeters } from './UsedUpMeters';

const BACK = { to: '/portal', name: 'My licenses' } as const;

export function Page() {
  return <OneLicense id={useParams({ from: '/portal/licenses/$id' }).id} />;
}

export function OneLicense({ id }: { id: string }) {
  const { isKnown } = useHoldings();
  const license = useQuery({ ...queries.license(id), refetchInterval: 4000 });
  if (!license.data && license.error instanceof Problem && license.error.code === 'LICENSE_NOT_FOUND') {
    return (
      <PageLayout title="License" back={BACK}>
        <Panel>
          <OtherPurchases title="This license is not in your account" />
        </Panel>
      </PageLayout>
    );
  }
  return (
    <ResourcePage kind="License" back={BACK} query={license}>
      {(license) => (isKnown ? <Shown license={license} /> : <Loading />)}
    </ResourcePage>
  );
}

const WHY: { [status in License['status']]?: string } = {
  suspended: 'This license is suspended. It cannot be used at present.',
  revoked: 'This license was revoked. It cannot be used any more.',
  expired: 'This license has expired. It cannot be used until it is renewed.',
  not_started: 'This license has not started yet.',
};

function Shown({ license }: { license: License }) {
  const { dialog, open, close } = useDialog<'key' | 'rule:new' | 'patience' | 'return'>();
  const [key, setKey] = useState<string | null>(null);
  const isAdmin = usePermissions().support;
  const mayRotate = isAdmin && license.status !== 'revoked';
  const isActivated = countsComputers(license);
  // If seats can be bought with a one-time payment, the Billing panel already has the button for it.
  const sold = useQuery({ ...billing.ofLicense(license.id), enabled: isAdmin }).data;
  const addsOnce = sold?.can_add_seats;
  const returned = sold?.can_buy
    ? sold.payments.find(({ buys, state }) => buys === 'license' && (state === 'refunded' || state === 'lost'))
    : undefined;
  const how = returned?.state === 'lost' ? 'disputed, and the bank has returned it' : 'refunded';
  const why =
    returned && license.status === 'expired'
      ? `This license has ended, because its payment of ${money(returned.amount, returned.currency)} was ${how}.`
      : WHY[license.status];
  const overdue = overdueText(license);
  const isFull = license.status === 'active' && license.seats.in_use >= license.seats.limit;
  const { isPrivate, licenses } = useHoldings();
  const computers = isActivated && (
    <Computers
      license={license}
      more={isAdmin && isFull && !license.trial && !addsOnce && <BuyMoreButton license={license} />}
    />
  );
  return (
    <PageLayout
      title={`${license.product.name} ${license.plan.name}`}
      back={isPrivate && licenses.length === 1 ? undefined : BACK}
      actions={
        mayRotate && (
          <>
            {!isActivated && !license.units && !license.rules && license.seats.limit > 1 && (
              <Button variant="default" onClick={() => open('rule:new')}>
                Add a rule
              </Button>
            )}
            <MoreMenu of="page" label="More">
              <Menu.Item data-autofocus onClick={() => open('key')}>
                New key …
              </Menu.Item>
              {!isActivated && <Menu.Item onClick={() => open('patience')}>Idle time and borrowing …</Menu.Item>}
              {isActivated && !license.trial && license.seats.in_use > 0 && (
                <Menu.Item onClick={() => open('return')}>Enter a return code …</Menu.Item>
              )}
            </MoreMenu>
          </>
        )
      }
    >
      {!isAdmin && <FailedPaymentBanner license={license} />}
      <FreePlanNotice license={license} />
      {overdue && (
        <Callout tone="warn" title={overdue}>
          <Renewal license={license} isAdmin={isAdmin} />
        </Callout>
      )}
      {why && (
        <Callout tone="warn" title={why}>
          {license.status === 'expired' ? (
            <Renewal license={license} isAdmin={isAdmin} />
          ) : (
            (reasonText(license) ?? 'Ask your vendor for details.')
          )}
        </Callout>
      )}
      {!why && <UsedUpMeters license={license} isAdmin={isAdmin} />}
      {!why && <EndedUpdates license={license} isAdmin={isAdmin} />}
      {license.status !== 'revoked' && (
        <Panel title="Get started">
          <GetStarted license={license} />
        </Panel>
      )}
      {isPrivate && computers}
      <Panel>
        <FactList
          wide={['Ends', 'Subscription']}
          facts={{
            Status: <LicenseStatus status={license.status} overdue={license.overdue} />,
            ...countFact(license),
            Starts: dateText(license.starts_at),
            [billingText(license) ? 'Subscription' : 'Ends']: <LicenseEnd license={license} />,
            ...furtherDates(license),
            ...(!isPrivate && {
              'Key ends with': <span className="mono">{license.key_hint}</span>,
              Id: <ShortId value={license.id} />,
            }),
            ...entitlementFacts(license),
          }}
        />
        <TemporaryTerms license={license} />
      </Panel>
      <LicenseMeters license={license} />
      {isAdmin && <SubscriptionPanel license={license} isBrief hasInvoices={isPrivate} />}
      {!isActivated && <Sharing license={license} />}
      {hasNamedSeats(license) && <NamedSeats license={license} />}
      {isActivated ? (
        !isPrivate && (
          <>
            {computers}
            <Panel title="Last 30 days">
              <ActivationsPlot license={license.id} days={30} />
            </Panel>
          </>
        )
      ) : (
        <>
          <Panel title="Live seats" flush actions={isAdmin && isFull && <BuyMoreButton license={license} />}>
            <LiveSeatTable
              label="Live seats"
              of="license"
              filter={{ license: license.id }}
              empty={
                <EmptyState title="No seats in use">
                  People appear here as soon as they start the application.
                </EmptyState>
              }
            />
          </Panel>
          {hasLoans(license) && <BorrowedSeats license={license} />}
          {license.seats.ghosts > 0 && <OfflineApps license={license} />}
          {!(license.units && isUnlimited(license.seats.limit)) && <Usage license={license} />}
          <SharedStatistics license={license} asked={{ from: startOfPeriod(30) }} hidesChargeback={!isAdmin} />
        </>
      )}
      {isAdmin && !isPrivate && <Refused license={license} />}
      {dialog === 'key' && <RotateKeyForm license={license} onClose={close} onDone={setKey} />}
      {key && <NewKeyDialog license={license} value={key} onClose={() => setKey(null)} />}
    </PageLayout>
  );
}

function Renewal({ license, isAdmin }: { license: License; isAdmin: boolean }) {
  const admins = useQuery(activationOf(license.id)).data?.admins;
  if (isAdmin) {
    return (
      <>
        <div>Your key stays the same.</div>
        <div>
          <BuyMoreButton license={license} />
        </div>
      </>
    );
  }
  return (
    admins && (
      <div>
        Ask <TeamAdmins admins={admins} /> to renew it.
      </div>
    )
  );
}

function Refused({ license }: { license: License }) {
  const query = useInfiniteQuery(refusals.list({ license: license.id }));
  return (
    <Panel title="Who was refused" flush>
      <PagedTable
        label="Who was refused"
        query={query}
        columns={portalRefusalColumns}
        empty={
          <EmptyState title={license.meters ? 'Nobody was refused a seat' : 'No refusals'}>
            {license.meters && `Refused use of ${license.meters.join(' or ')} is not listed here.`}
          </EmptyState>
        }
      />
    </Panel>
  );
}

const RANGES = [
  { value: '24', label: '24 hours' },
  { value: '168', label: '7 days' },
  { value: '720', label: '30 days' },
];

function Usage({ license }: { license: License }) {
  const [hours, setHours] = useState(168);
  const usage = useQuery(queries.usage(license.id, hours));
  return (
    <Panel
      title="Usage"
      actions={
        <SegmentedControl
          size="xs"
          aria-label="Period"
          data={RANGES}
          value={String(hours)}
          onChange={(value) => setHours(Number(value))}
        />
      }
    >
      <QueryResult query={usage}>
        {({ items }) => {
          const peak = Math.max(0, ...items.map((hour) => hour.peak));
          const refused = items.reduce((sum, hour) => sum + refusedAttempts(hour), 0);
          return (
            <>
              <PeakChart hours={items} count={hours} capacity={license.seats.limit} />
              <Text size="xs" c="dimmed" mt={6}>
                The peak was {quantity(peak, 'seat')}.{' '}
                {refused === 0
                  ? `Nobody was refused${license.meters ? ' a seat' : ''}.`
                  : `${attemptCount(refused)}${license.meters ? ' to get a seat' : ''} refused.`}
              </Text>
            </>
          );
        }}
      </QueryResult>
    </Panel>
  );
}
