// The columns of one-time payments.

import { Link } from '@tanstack/react-router';
import type { Payment } from '../api/billing';
import { hasSessions } from '../format/kinds';
import { money, updatesText } from '../format/price';
import { isUnlimited, seatCount, seatNoun } from '../format/seats';
import { dateText } from '../format/time';
import type { Tone } from '../format/tone';
import { countsText } from '../format/units';
import { Namesake } from '../ui/CustomerName';
import { Status } from '../ui/Status';
import type { Column } from '../ui/Table';
import { ReceiptButton } from './ReceiptButton';
import { StripeLink } from './StripeLink';

const STATES: { [state in Payment['state']]: { name: string; tone: Tone } } = {
  pending: { name: 'Waiting for payment', tone: 'quiet' },
  failed: { name: 'Failed', tone: 'quiet' },
  paid: { name: 'Paid', tone: 'good' },
  disputed: { name: 'Disputed', tone: 'bad' },
  refunded: { name: 'Refunded', tone: 'quiet' },
  lost: { name: 'Dispute lost', tone: 'bad' },
};

function boughtText({ buys, seats, updates_days, kind, plan_name, top_up }: Payment): string {
  const [noun, of] = [
    seatNoun({ seat: hasSessions({ kind }) ? 'floating' : 'activation', kind }),
    plan_name ?? 'License',
  ];
  if (top_up) return `${of}: top-up of ${countsText({ [top_up.meter]: top_up.amount })}`;
  if (buys === 'updates') return `${of}: ${updatesText({ updates_days })}`;
  if (buys === 'upgrade') return `Upgrade to ${of}`;
  if (buys === 'seats') return `${of}: ${seatCount(seats, `more ${noun}`)}`;
  return isUnlimited(seats) ? of : `${of} with ${seatCount(seats, noun)}`;
}

const columns = (isForVendor: boolean): Column<Payment>[] => [
  { label: 'Date', cell: ({ paid_at }) => dateText(paid_at) },
  { label: 'For', wrap: true, cell: boughtText },
  {
    label: 'State',
    wrap: true,
    cell: ({ state, alert, explanation, license_id }) => {
      const undelivered = state === 'paid' && !license_id && 'Not delivered. Our staff have an alert about it.';
      const note = isForVendor ? alert && explanation : undelivered;
      return (
        <div>
          <Status tone={note ? 'warn' : STATES[state].tone}>{STATES[state].name}</Status>
          {note && <div className="dim small">{note}</div>}
        </div>
      );
    },
  },
  {
    label: 'Amount',
    align: 'right',
    cell: ({ amount, amount_returned, currency }) =>
      `${money(amount, currency)}${amount_returned > 0 ? `, ${money(amount_returned, currency)} returned` : ''}`,
  },
  {
    label: '',
    align: 'right',
    cell: ({ id, state, payment_intent }) =>
      isForVendor
        ? payment_intent && <StripeLink to={`payments/${payment_intent}`}>Open in Stripe</StripeLink>
        : state !== 'pending' && state !== 'failed' && <ReceiptButton payment={id} />,
  },
];

export const paymentColumns = columns(true);

/** The columns that the paying customer sees. */
export const orderColumns = columns(false);

export const payerColumn: Column<Payment> = {
  label: 'Customer',
  wrap: true,
  cell: ({ license_id, customer_id, customer_name }) => (
    <Link to={license_id ? '/licenses/$id' : '/customers/$id'} params={{ id: license_id ?? customer_id }}>
      {customer_name ?? customer_id}
      <Namesake id={customer_id} name={customer_name ?? customer_id} />
    </Link>
  ),
};
