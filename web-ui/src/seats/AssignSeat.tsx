// The button that assigns a seat, and the reason why it is disabled.
import { Button, Text } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import { type License, queries } from '../api/queries';
import { usePermissions } from '../auth/login';
import { Status } from '../ui/Status';
import { useDialog } from '../ui/useDialog';
import { AssignSeatForm } from './AssignSeatForm';

export const assignableSeats = ({ seats }: License) => seats.limit - seats.overage;
export const isAllAssigned = (license: License) => license.seats.assigned >= assignableSeats(license);

/** Says why no seat can be assigned. `id` is for the button's aria-describedby. */
export function AllAssignedNote({ license, id }: { license: License; id: string }) {
  if (!isAllAssigned(license)) return null;
  const seats = assignableSeats(license);
  const all = seats === 1 ? 'The only seat is assigned' : `All ${seats.toLocaleString('en')} seats are assigned`;
  const beyond = license.seats.assigned - seats;
  const advice =
    beyond > 0
      ? `More people are assigned than can work at once. Remove ${beyond.toLocaleString('en')}`
      : `${all}. Remove one first`;
  return (
    <Text id={id} size="sm" c="dimmed">
      {seats === 0 ? 'The license has no seats' : `${advice}, or add seats to the license`}.
    </Text>
  );
}

/** When disabled, the button stays focusable, so that screen readers announce the reason. */
export function AssignButton(props: { license: License; email?: string; why: string; onOpen: () => void }) {
  const isFull = isAllAssigned(props.license);
  return (
    <Button
      data-disabled={isFull || undefined}
      aria-disabled={isFull || undefined}
      aria-describedby={isFull ? props.why : undefined}
      onClick={() => isFull || props.onOpen()}
    >
      {props.email ? `Assign a seat to ${props.email}` : 'Assign a seat'}
    </Button>
  );
}

/** Offers to assign a seat to the user who was refused, if the reader has the permission. */
export function AssignSeatToRefused({ refusal }: { refusal: { license: string; email?: string | null } }) {
  const why = useId();
  const { dialog, open, close } = useDialog<'assign-seat'>();
  const email = refusal.email ?? '';
  const enabled = usePermissions().assign && email !== '';
  const license = useQuery({ ...queries.license(refusal.license), enabled }).data;
  const assigned = useInfiniteQuery({ ...queries.assignments(refusal.license, email), enabled }).data;
  if (!license || !assigned || license.plan.holder !== 'named_user' || license.status === 'revoked') return null;
  const isTheirs = assigned.pages.some(({ items }) => items.some((assignment) => assignment.email === email));
  if (isTheirs) {
    return (
      <p className="say">
        <Status tone="good">{email} now has a seat.</Status>
      </p>
    );
  }
  return (
    <div className="assign">
      <AssignButton license={license} email={email} why={why} onOpen={() => open('assign-seat')} />
      <AllAssignedNote license={license} id={why} />
      {dialog === 'assign-seat' && <AssignSeatForm license={license} email={email} onClose={close} />}
    </div>
  );
}
