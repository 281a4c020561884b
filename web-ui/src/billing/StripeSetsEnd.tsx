import { Callout } from '../ui/Callout';

/** The warning in dialogs that change the end of a license with a subscription. */
export function StripeSetsEnd({ title = 'This license follows a subscription' }: { title?: string }) {
  return (
    <Callout tone="warn" title={title}>
      If you set a date, Stripe sets the date again at the next payment. To give time that lasts, extend the license on
      its page by a month or a year.
    </Callout>
  );
}
