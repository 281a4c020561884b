import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { billing } from '../api/billing';

/** A link into Stripe's dashboard, in the mode of the connected key. */
export function StripeLink({ to, children }: { to: string; children: ReactNode }) {
  const isLive = useQuery(billing.settings).data?.mode === 'live';
  return (
    <a href={`https://dashboard.stripe.com/${isLive ? '' : 'test/'}${to}`} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
