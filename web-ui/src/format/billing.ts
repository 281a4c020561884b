// What a subscription means for its license, as text.
import type { License } from '../api/queries';
import { thenText } from './license';
import { dateText } from './time';
import type { Tone } from './tone';

export type BilledLicense = Pick<License, 'billing' | 'expires_at' | 'status' | 'falls_back_to'>;

interface BillingText {
  tone: Tone;
  /** Such as "Renews 26 Jan 2027". */
  text: string;
}

/**
 * Describes the subscription's state. Undefined without a subscription and in unusual states, where the license's end
 * date is enough.
 */
export function billingText(license: BilledLicense): BillingText | undefined {
  const { billing, expires_at, status } = license;
  const ends = status === 'expired' ? 'ended' : 'ends';
  const end = expires_at && status !== 'revoked' ? `, ${ends} ${dateText(expires_at)}${thenText(license)}` : '';
  switch (billing?.state) {
    case 'renews':
      return { tone: 'good', text: billing.renews_at ? `Renews ${dateText(billing.renews_at)}` : 'Renews' };
    case 'invoice_open':
      return { tone: 'warn', text: `Invoice open${end}` };
    case 'payment_failed':
      return { tone: 'bad', text: `Payment failed${end}` };
    case 'canceling':
    case 'ended':
      return { tone: status === 'active' ? 'warn' : 'quiet', text: `Cancelled${end}` };
    default:
      return undefined;
  }
}

/** What becomes of top-ups when a license falls back to this plan. */
export const keptTopUpsText = ({ name }: { name: string }) =>
  `You keep what is left of your top-ups, and can use it if ${name} counts the same kind of use.`;

/** Whether Stripe will set the license's end again. */
export const followsStripe = ({ billing }: Pick<License, 'billing'>) => billing != null && billing.state !== 'ended';
