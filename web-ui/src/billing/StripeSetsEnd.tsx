import { Callout } from '../ui/Callout';

/** The warning in dialogs that change the end of a license with a subscription. */
export function StripeSetsEnd({ title = 'This license follows a subscription' }: { title?: string }) {
  return (
    <Callout tone="warn" title={title}>
      Stripe sets the date again at the next payment or cancellation. To give free time, do it in Stripe.
    </Callout>
  );
}
