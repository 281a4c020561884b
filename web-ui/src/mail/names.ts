// The kinds and states of mails as text.
import type { Schemas } from '../api/client';
import type { Tone } from '../format/tone';

export const KINDS: { [kind in Schemas['MailKind']]: string } = {
  key: 'License key',
  trial_ending: 'Trial ends soon',
  renewal: 'Renewal',
  seats_added: 'Seats added',
  top_up_added: 'Top-up added',
  updates_ending: 'Updates end soon',
  updates_renewed: 'Updates renewed',
  upgraded: 'Upgrade',
  refunded: 'Refund',
  purchase_failed: 'Purchase failed',
  payment_failed: 'Failed payment',
  cancelled: 'Cancellation',
  ending: 'License ends soon',
  ended: 'License ended',
  license_full: 'License often full',
  meter_low: 'Meter runs low',
  meter_used_up: 'Meter used up',
  seat_assigned: 'Seat assigned',
  problem: 'Problem of the cluster',
  problem_gone: 'Problem is gone',
  invitation: 'Invitation',
  sign_up: 'Sign-up',
  account_exists: 'Sign-up with an account',
  address_in_use: 'Sign-up of a team member',
  confirmation: 'Address confirmation',
  password_reset: 'Forgotten password',
  sign_in: 'Sign-in link',
  redeem: 'Redeem a key',
};

export const TONES: { [state in Schemas['MailState']]: Tone } = {
  queued: 'quiet',
  sending: 'quiet',
  sent: 'good',
  unconfirmed: 'warn',
  failed: 'bad',
  not_sent: 'quiet',
};
