// A purchase that is not complete.
import { Loader } from '@mantine/core';
import type { UseQueryResult } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { Problem, type Schemas } from '../../api/client';
import { supportLink, useBranding } from '../../shell/branding';
import { Callout } from '../../ui/Callout';
import { Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';

type Purchase = Pick<Schemas['Purchase'], 'status' | 'checkout_url' | 'needs_vendor'>;

interface Asked {
  state: { data?: Purchase; error: Error | null; dataUpdateCount: number; errorUpdateCount: number };
}

/** The options of a query that polls until the purchase is complete. */
export const UNTIL_COMPLETE = {
  gcTime: 0,
  staleTime: ({ state }: Asked) => (state.data?.status === 'complete' ? ('static' as const) : 0),
  refetchInterval: ({ state: { data, error, dataUpdateCount, errorUpdateCount } }: Asked) => {
    const waits = error instanceof Problem ? error.isTemporary : data?.status === 'pending';
    // Back off: a bank debit takes days, and each call counts against Stripe's rate limits.
    return waits && Math.min(300_000, 1000 * 1.3 ** (dataUpdateCount + errorUpdateCount));
  },
};

/** The children say where the buyer finds the result later. */
export function Unfinished({ query, children }: { query: UseQueryResult<Purchase>; children: ReactNode }) {
  const error = query.error ?? query.failureReason;
  return (
    <>
      {error instanceof Problem && error.isTemporary && (
        <Callout title="We cannot check your order right now">
          <div>
            If you have paid, your payment is safe. Do not pay again. This page keeps trying, or you can close it:{' '}
            {children}.
          </div>
        </Callout>
      )}
      <QueryResult query={query}>{(purchase) => <Status purchase={purchase}>{children}</Status>}</QueryResult>
    </>
  );
}

function Status({ purchase, children }: { purchase: Purchase; children: ReactNode }) {
  const { name, support } = useBranding();
  return (
    <Panel>
      {purchase.needs_vendor ? (
        <EmptyState
          title="We could not deliver your order"
          action={support && <a href={supportLink(support)}>Contact {name}</a>}
        >
          We have received it, and our staff have an alert about it. Do not pay again.
        </EmptyState>
      ) : purchase.status === 'pending' ? (
        <EmptyState title="Waiting for the payment to be confirmed" action={<Loader size="sm" />}>
          A card takes seconds; a bank debit can take days. You can close this page: {children}.
        </EmptyState>
      ) : purchase.checkout_url ? (
        <EmptyState
          title="This order is not paid yet"
          action={<a href={purchase.checkout_url}>Continue to payment</a>}
        />
      ) : (
        <EmptyState title="This order has expired" action={<Link to="/buy">Back to the plans</Link>}>
          It was not paid, or its payment has failed. You can order again.
        </EmptyState>
      )}
    </Panel>
  );
}
