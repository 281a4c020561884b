// After a purchase without an account: the key, and how to use it. Only the browser that began it gets an answer.
import { Anchor, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { FirstSteps, KeyBox } from '../../activation/GetStarted';
import { api, body, Problem } from '../../api/client';
import { Panel } from '../../ui/PageLayout';
import { EmptyState } from '../../ui/QueryResult';
import { SaveDialog } from '../../ui/SaveDialog';
import { ShopLayout } from './ShopLayout';
import { UNTIL_COMPLETE, Unfinished } from './Unfinished';

export function GuestDone({ id }: { id: string }) {
  const purchase = useQuery({
    queryKey: ['guest-purchase', id],
    queryFn: () => body(api.POST('/api/v1/shop/purchases/{id}/complete', { params: { path: { id } } })),
    ...UNTIL_COMPLETE,
  });
  const [corrects, setCorrects] = useState(false);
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
          Keep the key: this page shows it for a day. {mailed && `We are also mailing it to ${email}. `}To see it again,
          or your receipt,{' '}
          <Link to="/portal/licenses/$id" params={{ id: license.id }}>
            sign in
          </Link>{' '}
          with a link that we mail you.{' '}
          <Anchor component="button" type="button" inherit td="underline" onClick={() => setCorrects(true)}>
            Wrong address?
          </Anchor>
        </Text>
        {corrects && <AddressForm id={id} email={email ?? ''} onClose={() => setCorrects(false)} />}
      </ShopLayout>
    );
  }
  const isElsewhere =
    status === 'complete' || (purchase.error instanceof Problem && purchase.error.code === 'NOT_FOUND');
  return (
    <ShopLayout title="Your order" narrow>
      {isElsewhere ? (
        <Panel>
          <EmptyState title="Your key is not shown here" action={<Link to="/portal">Sign in with a mailed link</Link>}>
            This page shows it for one day, and only in the browser in which you began the purchase. If you have paid,
            we also mail it to you.
          </EmptyState>
        </Panel>
      ) : (
        <Unfinished query={purchase}>we mail you the key</Unfinished>
      )}
    </ShopLayout>
  );
}

function AddressForm({ id, email, onClose }: { id: string; email: string; onClose: () => void }) {
  const client = useQueryClient();
  const form = useForm({ initialValues: { email } });
  return (
    <SaveDialog
      title="Correct your address"
      submit="Mail the key there"
      form={form}
      fields={{ email: {} }}
      send={(body) => api.PUT('/api/v1/shop/purchases/{id}/email', { params: { path: { id } }, body })}
      successMessage={({ email, mailed }) =>
        mailed ? `The key is being mailed to ${email}.` : `Your address is now ${email}.`
      }
      onDone={(purchase) => {
        client.setQueryData(['guest-purchase', id], purchase);
        onClose();
      }}
      onClose={onClose}
    >
      <TextInput
        label="E-mail"
        description="You sign in with this address."
        type="email"
        data-autofocus
        {...form.getInputProps('email')}
      />
    </SaveDialog>
  );
}
