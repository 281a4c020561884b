// Refusals link to this page, which explains to the user why there was no seat. The secret is in the fragment, which
// browsers do not send to servers.

import { Button, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { type License, queries } from '../api/queries';
import { type Explanation, refusals } from '../api/refusals';
import { useAccount, usePermissions } from '../auth/login';
import { BuyMoreButton } from '../billing/BuyMoreButton';
import { hasSessions, isFull } from '../format/kinds';
import { countsComputers, seatNumber } from '../format/seats';
import { dateTimeText, durationText } from '../format/time';
import { countsText } from '../format/units';
import { AssignSeatToRefused } from '../seats/AssignSeat';
import { SignedOutLayout } from '../shell/SignedOutLayout';
import { Callout } from '../ui/Callout';
import { ShortId } from '../ui/CopyIcon';
import { FactList } from '../ui/FactList';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';

export function Page() {
  const [secret] = useState(() => location.hash.slice(1));
  const explained = useQuery({ ...refusals.explained(secret), enabled: secret !== '' });
  return (
    <SignedOutLayout title="Why the application did not start">
      <div className="panel">
        {secret ? (
          <QueryResult query={explained}>{(data) => <Shown explanation={data} />}</QueryResult>
        ) : (
          <EmptyState title="This link is incomplete">Copy the whole link, including the part after the #.</EmptyState>
        )}
      </div>
    </SignedOutLayout>
  );
}

function Shown({ explanation }: { explanation: Explanation }) {
  const { reason, at, product, plan, oldest_since, free_by, server_time, tries, unit_now, refusal, renewal_url, next } =
    explanation;
  const account = useAccount();
  // Only the admins of the license's own team get an answer.
  const isAdmin = account?.role === 'member-admin';
  const managed = useQuery({ ...queries.license(explanation.license), enabled: isAdmin, retry: false }).data;
  const own = isAdmin ? managed : undefined;
  const steps = own ? next.filter((step) => !step.includes('license administrator')) : next;
  const now = unit_now ?? explanation.now;
  const free = unit_now ? unit_now.free - ((explanation.wanted ?? 1) - 1) : now.limit - now.in_use;
  const showsUse =
    Boolean(unit_now) || !['unit_limit_reached', 'rule_limit_reached', 'denied_by_rule'].includes(reason);
  const { count, wanted, kept, rule, unit = 'seats' } = explanation;
  const isHeld = count && (reason === 'seat_not_assigned' || !hasSessions(explanation));
  const wait = free_by ? (Date.parse(free_by) - Date.parse(server_time)) / 1000 : 0;
  const soonest = reason === 'holder_limit_reached' ? 'Your next session ends' : 'Next free seat';
  // Hide the waiting time if a seat is free already, or if the license has no seats at all.
  const waits = wait > 0 && (reason !== 'seat_limit_reached' || (free <= 0 && now.limit > 0));
  return (
    <div className="inside">
      {refusal && <ForVendor id={refusal} />}
      <p className="say">
        <b>{explanation.title}.</b>
      </p>
      <div className="dim small">
        {product} {plan}, {dateTimeText(at)}
      </div>
      <div className="signed-out-facts">
        <FactList
          wide={['Oldest session since', soonest]}
          facts={{
            ...(reason !== 'denied_by_rule' && {
              'At that time': `${explanation.in_use} of ${seatNumber(explanation.limit)}`,
            }),
            ...(wanted && unit !== 'seats' && { Needed: countsText({ [unit ?? 'units']: wanted }) }),
            ...(kept && { 'Kept for others': kept }),
            ...(rule && { Rule: rule }),
            ...(isHeld
              ? { Now: <Status tone={isFull(count) ? 'warn' : 'good'}>{count.text}</Status> }
              : showsUse && {
                  'In use now': (
                    <Status tone={free > 0 ? 'good' : 'warn'}>
                      {now.in_use} of {seatNumber(now.limit)}
                    </Status>
                  ),
                }),
            ...(oldest_since && { 'Oldest session since': dateTimeText(oldest_since) }),
            ...(waits && {
              [soonest]: `in ${durationText(Math.ceil(wait))} or earlier, unless its device reports again`,
            }),
            ...(tries != null && tries > 1 && { Attempts: tries }),
          }}
        />
      </div>
      <h2 className="signed-out-head">What you can do</h2>
      <ul className="steps">
        {steps.map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ul>
      {reason === 'seat_not_assigned' && refusal && <ForWhoAssigns id={refusal} />}
      {own && <ForTeamAdmin license={own} reason={reason} />}
      {!account && (
        <p className="small">
          Do you manage this license?{' '}
          {explanation.redeemable ? (
            <Link to="/redeem" className="vendor-link">
              Redeem your key
            </Link>
          ) : (
            <Link to="/portal/licenses/$id" params={{ id: explanation.license }} className="vendor-link">
              Sign in
            </Link>
          )}{' '}
          to see {hasSessions(explanation) ? 'who uses it' : 'its computers'}, add more or renew it.
        </p>
      )}
      {renewal_url && !own && (
        <Button component="a" href={renewal_url} rel="noreferrer" variant="default" fullWidth mt="md">
          Contact the vendor
        </Button>
      )}
      {refusal && (
        <p className="dim small">
          If you ask for help, include this number: <ShortId value={refusal} what="refusal number" />
        </p>
      )}
    </div>
  );
}

/** Refusals that more seats would not have avoided. */
const NOT_FOR_SEATS = ['holder_limit_reached', 'unit_limit_reached', 'rule_limit_reached', 'denied_by_rule'];

function ForTeamAdmin({ license, reason }: { license: License; reason: Explanation['reason'] }) {
  const isActive = license.status === 'active';
  return (
    <Stack gap="xs" mt="md">
      {!isActive && <Callout tone="warn">{`The license is ${license.status.replace('_', ' ')}.`}</Callout>}
      {(!NOT_FOR_SEATS.includes(reason) || !isActive) && <BuyMoreButton license={license} />}
      <Button component={Link} to={`/portal/licenses/${license.id}`} variant="default" size="sm">
        {!isActive
          ? 'Open the license'
          : countsComputers(license)
            ? 'See your computers'
            : 'See who is using the seats'}
      </Button>
    </Stack>
  );
}

/** Links the vendor's staff to the refusal's page, because support opens the links that customers send. */
function ForVendor({ id }: { id: string }) {
  const account = useAccount();
  const enabled = account !== null && account.customer === undefined;
  const refusal = useQuery({ ...refusals.one(id), enabled, retry: false }).data;
  if (!refusal) return null;
  return (
    <Callout title={`${refusal.customer_name}: ${refusal.product} ${refusal.plan}`}>
      <div>You are signed in. The console shows who held the seats, and what you can do.</div>
      <div>
        <Button component={Link} to={`/refusals/${id}`} size="compact-sm">
          Open in the console
        </Button>
      </div>
    </Callout>
  );
}

/** Offers to assign a seat, if the reader is signed in and allowed to. */
function ForWhoAssigns({ id }: { id: string }) {
  const mayAssign = usePermissions().assign;
  const refusal = useQuery({ ...refusals.one(id), enabled: mayAssign, retry: false }).data;
  return refusal ? <AssignSeatToRefused refusal={refusal} /> : null;
}
