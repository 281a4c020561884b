import type { ReactNode } from 'react';
import { Callout } from '../ui/Callout';

/** Follows a request for a mailed link. The mail is at most queued by then, so the children must not say it was sent. */
export function CheckInbox({ children }: { children: ReactNode }) {
  return (
    <Callout title="Check your inbox" alert>
      <div>{children}</div>
      <div>
        If none arrives, look in your spam folder, or ask again later. An address gets only a few links an hour.
      </div>
    </Callout>
  );
}
