// After a purchase without an account: the key, and how to use it. Only the browser that began it gets an answer.
import { Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { FirstSteps, KeyBox } from '../../activation/GetStarted';
import { api, body, Problem } from '../../api/client';
import { Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { ShopLayout } from './ShopLayout';
import { UNTIL_COMPLETE, Unfinished } from './Unfinished';

export function GuestDone({ id }: { id: string }) {
  const purchase = useQuery({
    queryKey: ['guest-purchase', id],
    queryFn: () => body(api.POST('/api/v1/shop/purchases/{id}/complete', { params: { path: { id } } })),
    ...UNTIL_COMPLETE,
  });
  const { status, license, email, mailed } = purchase.data ?? {};
  if (license) {
    return (
      <ShopLayout
        title="Your license is ready"
        about={`${license.product_name} ${license.plan_name} with ${license.includes}`}
        narrow
      >
        <Panel title="Your license key">
          <Stack gap="sm">
            <KeyBox value={license.key} />
            <FirstSteps product={license.product_name} activation={license} value={license.key} />
          </Stack>
        </Panel>
        <Text size="sm" ta="center" style={{ overflowWrap: 'anywhere' }}>
          {mailed ? `The key was sent to ${email} too.` : 'Keep the key: this page shows it for a day.'} To see it
          again, or your receipt,{' '}
          <Link to="/portal/licenses/$id" params={{ id: license.id }}>
            sign in
          </Link>{' '}
          with a link that we mail you.
        </Text>
      </ShopLayout>
    );
  }
  const isElsewhere =
    status === 'complete' || (purchase.error instanceof Problem && purchase.error.code === 'NOT_FOUND');
  return (
    <ShopLayout title="Your order" narrow>
      {isElsewhere ? (
        <Panel>
          <EmptyState title="Your key is in your mail" action={<Link to="/portal">Sign in with a mailed link</Link>}>
            This page shows it for one day, and only in the browser in which you began the purchase.
          </EmptyState>
        </Panel>
      ) : (
        <QueryResult query={purchase}>
          {(data) => <Unfinished purchase={data}>we mail you the key</Unfinished>}
        </QueryResult>
      )}
    </ShopLayout>
  );
}
