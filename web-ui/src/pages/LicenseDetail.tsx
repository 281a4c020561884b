import { Button, Menu, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { Timeline } from '../activity/Timeline';
import { type License, queries } from '../api/queries';
import { useIsSite } from '../api/sites';
import { usePermissions } from '../auth/login';
import { BillingPanel } from '../billing/BillingPanel';
import { LicenseEnd } from '../billing/LicenseEnd';
import { WhatWasSold } from '../billing/WhatWasSold';
import { ActivationsPlot } from '../computers/ActivationsPlot';
import { Computers } from '../computers/Computers';
import { billingText } from '../format/billing';
import { entitlementFacts, furtherDates, overdueText, replacedText, thenText, waitingTerm } from '../format/license';
import { countsComputers, isUnlimited, seatNoun } from '../format/seats';
import { dateText } from '../format/time';
import { EditLicenseForm } from '../forms/EditLicenseForm';
import { ExtendForm } from '../forms/ExtendForm';
import { ExtendUpdatesForm } from '../forms/ExtendUpdatesForm';
import { ExtraSeatsForm } from '../forms/ExtraSeatsForm';
import { LicenseDatesForm } from '../forms/LicenseDatesForm';
import { LicenseKeyDialog } from '../forms/LicenseKeyDialog';
import { MoveLicenseForm } from '../forms/MoveLicenseForm';
import { RotateKeyForm } from '../forms/RotateKeyForm';
import { ReinstateDialog, StopDialog, UndoDialog } from '../forms/statusDialogs';
import { TrialKey, useTrialKey } from '../integrate/TrialKey';
import { LicenseMeters } from '../meters/LicenseMeters';
import { PeakChart } from '../plots/PeakChart';
import { AssignSeatForm } from '../seats/AssignSeatForm';
import { BorrowedSeats, hasLoans } from '../seats/BorrowedSeats';
import { LiveSeatTable } from '../seats/LiveSeatTable';
import { hasNamedSeats, NamedSeats } from '../seats/NamedSeats';
import { OfflineApps } from '../seats/OfflineApps';
import { TemporaryTerms } from '../seats/TemporaryTerms';
import { Sharing } from '../sharing/Sharing';
import { Callout, Warnings } from '../ui/Callout';
import { ShortId } from '../ui/CopyIcon';
import { CustomerLink } from '../ui/CustomerName';
import { FactList } from '../ui/FactList';
import { LicenseStatus } from '../ui/licenseColumns';
import { MoreMenu } from '../ui/MoreMenu';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult, ResourcePage } from '../ui/QueryResult';
import { countFact } from '../ui/SeatUsage';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';

type Change =
  'change' | 'extra' | 'extend' | 'updates' | 'dates' | 'move' | 'suspend' | 'reinstate' | 'revoke' | 'undo';
type Dialog = Change | 'key' | 'assign' | 'rule:new' | 'patience';

const SOURCES = { staff: 'staff', billing: 'billing', grant: "the vendor's grant" };
const BACK = { to: '/licenses', name: 'Licenses' } as const;

export function Page() {
  const { id } = useParams({ from: '/licenses/$id' });
  const license = useQuery({ ...queries.license(id), refetchInterval: 3000 });
  return (
    <ResourcePage kind="License" back={BACK} query={license}>
      {(license) => <Shown license={license} />}
    </ResourcePage>
  );
}

function Shown({ license }: { license: License }) {
  const may = usePermissions();
  const { dialog, open, close } = useDialog<Dialog>();
  const [key, setKey] = useState<string | null>(null);
  const isActivated = countsComputers(license);
  const overdue = overdueText(license);
  const trialKey = useTrialKey(license);
  return (
    <PageLayout
      title={`${license.product.name} ${license.plan.name}`}
      about={
        <>
          for <CustomerLink {...license.customer} />
        </>
      }
      back={BACK}
      actions={<Actions license={license} onOpen={open} />}
    >
      {license.status === 'revoked' && <Callout title="Revoked">{license.reason}</Callout>}
      {license.suspensions && (
        <Callout title={license.status === 'suspended' ? 'Suspended' : 'Suspension overridden'}>
          {license.suspensions.map(({ source, cause, note, text, overridden }) => (
            <div key={cause}>
              By {SOURCES[source]}: <span>{note ?? text}</span> {overridden && 'Staff have overridden this.'}
            </div>
          ))}
        </Callout>
      )}
      {license.redeemable && (
        <Callout title="Not redeemed yet">
          The holder of the key can move this license to their own account. The people of {license.customer.name} do not
          see it.
        </Callout>
      )}
      {license.at_site && (
        <Callout title="Granted to a site" tone={license.site_notices ? 'warn' : undefined}>
          {['Only the site knows what is in use now.', ...(license.site_notices ?? [])].join(' ')}
        </Callout>
      )}
      {license.pool && <Warnings warnings={license.site_notices} />}
      {license.fell_back && license.status !== 'revoked' && (
        <Callout title={`The customer is now on ${license.plan.name}`}>
          {`${license.fell_back.from.name} ended on ${dateText(license.fell_back.at)}. It returns with the same key when the customer pays, or when you extend the license.`}
        </Callout>
      )}
      {overdue && (
        <Callout tone="warn" title="Overdue">
          {overdue}
        </Callout>
      )}
      <Panel>
        <FactList
          wide={['Ends', 'Subscription']}
          facts={{
            Status: <LicenseStatus status={license.status} overdue={license.overdue} />,
            ...countFact(license),
            ...(!isActivated && { 'Offline apps': license.seats.ghosts }),
            Starts: dateText(license.starts_at),
            Ends: license.expires_at ? (
              <Until time={license.expires_at} next={thenText(license)} />
            ) : (
              (waitingTerm(license) ?? 'never')
            ),
            ...furtherDates(license),
            ...(billingText(license) && { Subscription: <LicenseEnd license={license} /> }),
            'Key ends with': <span className="mono">{license.key_hint}</span>,
            ...(!license.trial &&
              !license.origins &&
              !isUnlimited(license.seats.limit) && {
                [`Number of ${seatNoun(license)}s`]:
                  license.seats.own == null ? 'follows the plan' : 'set on this license',
              }),
            Id: <ShortId value={license.id} />,
          }}
        />
        <TemporaryTerms license={license} />
        {license.replaced_keys?.map((key) => (
          <Text key={key.key_hint} size="sm" c="dimmed" mt="xs">
            {replacedText(key)}
          </Text>
        ))}
      </Panel>
      {!license.trial && <WhatWasSold license={license} />}
      {trialKey && <TrialKey product={license.product.id} value={trialKey} />}
      <BillingPanel license={license} />
      {Object.keys(license.entitlements).length > 0 && (
        <Panel title="Entitlements of this license">
          <FactList facts={entitlementFacts(license)} />
        </Panel>
      )}
      <LicenseMeters license={license} />
      {!isActivated && <Sharing license={license} />}
      {hasNamedSeats(license) && <NamedSeats license={license} />}
      {isActivated ? <Computers license={license} /> : !license.at_site && <Sessions license={license} />}
      {!isActivated && !license.at_site && hasLoans(license) && <BorrowedSeats license={license} />}
      {!isActivated && license.seats.ghosts > 0 && <OfflineApps license={license} mayWriteOff={may.support} />}
      <div className="split">
        {isActivated ? (
          <Panel title="Last 30 days">
            <ActivationsPlot license={license.id} days={30} />
          </Panel>
        ) : (
          <Day license={license} />
        )}
        <Timeline about={license.id} />
      </div>
      {dialog === 'change' && <EditLicenseForm license={license} onClose={close} />}
      {dialog === 'extra' && <ExtraSeatsForm license={license} onClose={close} />}
      {dialog === 'extend' && <ExtendForm license={license} onClose={close} />}
      {dialog === 'updates' && <ExtendUpdatesForm license={license} onClose={close} />}
      {dialog === 'dates' && <LicenseDatesForm license={license} onClose={close} />}
      {dialog === 'move' && <MoveLicenseForm license={license} onClose={close} />}
      {(dialog === 'suspend' || dialog === 'revoke') && <StopDialog kind={dialog} license={license} onClose={close} />}
      {dialog === 'reinstate' && <ReinstateDialog license={license} onClose={close} />}
      {dialog === 'undo' && <UndoDialog license={license} onClose={close} />}
      {dialog === 'assign' && <AssignSeatForm license={license} onClose={close} />}
      {dialog === 'key' && <RotateKeyForm license={license} onClose={close} onDone={setKey} />}
      <LicenseKeyDialog license={key === trialKey ? null : key} onClose={() => setKey(null)} />
    </PageLayout>
  );
}

function Until({ time, next }: { time: string; next: string }) {
  return (
    <>
      {dateText(time)}{' '}
      <span className="dim">
        (<RelativeTime time={time} />)
      </span>
      {next}
    </>
  );
}

function Actions({ license, onOpen }: { license: License; onOpen: (dialog: Dialog) => void }) {
  const may = usePermissions();
  const isSite = useIsSite();
  if (license.status === 'revoked') return null;
  const seats = countsComputers(license) ? 'computers' : 'seats';
  const ends = !license.trial && Boolean(license.expires_at ?? license.term ?? license.fell_back);
  if (!may.sell) {
    return may.support ? (
      <>
        <Text id="who-extends" size="xs" c="dimmed" mr={4}>
          Only owners and operators can extend a license.
        </Text>
        <Button variant="default" disabled aria-describedby="who-extends">
          Extend
        </Button>
        <Button variant="default" onClick={() => onOpen('key')}>
          New key
        </Button>
      </>
    ) : null;
  }
  return (
    <>
      {!license.trial && (
        <>
          <Button variant="default" onClick={() => onOpen('change')}>
            Plan and {seats}
          </Button>
          {!isUnlimited(license.seats.limit) && (
            <Button variant="default" onClick={() => onOpen('extra')}>
              Extra {seats}
            </Button>
          )}
        </>
      )}
      {ends && (
        <Button variant="default" onClick={() => onOpen('extend')}>
          Extend
        </Button>
      )}
      {license.updates_until && (
        <Button variant="default" onClick={() => onOpen('updates')}>
          Extend updates
        </Button>
      )}
      {license.status === 'suspended' ? (
        <Button onClick={() => onOpen('reinstate')}>Reinstate</Button>
      ) : (
        <Button variant="default" onClick={() => onOpen('suspend')}>
          Suspend
        </Button>
      )}
      <MoreMenu of="page" label="More">
        <Menu.Item data-autofocus onClick={() => onOpen('key')}>
          New key …
        </Menu.Item>
        {license.trial && <Menu.Item onClick={() => onOpen('change')}>Room for computers …</Menu.Item>}
        {license.status === 'suspended' && !license.suspensions?.some(({ cause }) => cause === 'staff') && (
          <Menu.Item onClick={() => onOpen('suspend')}>Suspend for another reason …</Menu.Item>
        )}
        {!ends && (
          <Menu.Item onClick={() => onOpen('extend')}>{license.trial ? 'End of all trials' : 'Set an end'} …</Menu.Item>
        )}
        {!isSite && !license.trial && <Menu.Item onClick={() => onOpen('dates')}>Late period and updates …</Menu.Item>}
        {!hasNamedSeats(license) && !countsComputers(license) && (
          <Menu.Item onClick={() => onOpen('assign')}>Prepare named seats …</Menu.Item>
        )}
        {!countsComputers(license) && <Menu.Item onClick={() => onOpen('rule:new')}>Add a rule …</Menu.Item>}
        {!countsComputers(license) && (
          <Menu.Item onClick={() => onOpen('patience')}>Idle time and borrowing …</Menu.Item>
        )}
        {!isSite && <Menu.Item onClick={() => onOpen('move')}>Move to another customer …</Menu.Item>}
        {license.can_undo && <Menu.Item onClick={() => onOpen('undo')}>Undo the last change …</Menu.Item>}
        <Menu.Item c="var(--usher-bad)" onClick={() => onOpen('revoke')}>
          Revoke …
        </Menu.Item>
      </MoreMenu>
    </>
  );
}

function Sessions({ license }: { license: License }) {
  return (
    <Panel title={`Live sessions${license.seats.sessions ? ` · ${license.seats.sessions}` : ''}`} flush>
      <LiveSeatTable
        label="Live sessions"
        of="license"
        filter={{ license: license.id }}
        empty={
          <EmptyState title="No seats in use">
            Applications that take a seat with this license's key appear here automatically.
          </EmptyState>
        }
      />
    </Panel>
  );
}

function Day({ license }: { license: License }) {
  const usage = useQuery(queries.usage(license.id, 24));
  return (
    <Panel
      title={license.units ? 'Seats in the last 24 hours' : 'Last 24 hours'}
      actions={
        <Link to="/usage" search={{ license: license.id }} className="more">
          All usage
        </Link>
      }
    >
      <QueryResult query={usage}>
        {({ items }) => <PeakChart hours={items} count={24} capacity={license.seats.limit} />}
      </QueryResult>
    </Panel>
  );
}
