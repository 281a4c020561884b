// The address at which customers reach this cluster. The API stores it with the settings of billing.
import { Button, Stack, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { type BillingSettings, billing } from '../../api/billing';
import { api } from '../../api/client';
import { useSave } from '../../api/useSave';
import { useAccount } from '../../auth/login';
import { useFieldErrors } from '../../forms/useFieldErrors';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';

export function PublicAddress() {
  return (
    <Panel title="Public address">
      <QueryResult query={useQuery(billing.settings)}>
        {(settings) => <AddressForm key={settings.return_url} settings={settings} />}
      </QueryResult>
    </Panel>
  );
}

function AddressForm({ settings }: { settings: BillingSettings }) {
  const isOwner = useAccount()?.role === 'owner';
  const form = useForm({ initialValues: { return_url: settings.return_url ?? '' } });
  const save = useSave({
    send: (url: string, header) =>
      api.PATCH('/api/v1/billing/settings', { params: { header }, body: { return_url: url.trim() || null } }),
    successMessage: () => 'The public address was saved.',
  });
  const error = useFieldErrors(form, save.error, { return_url: {} });
  const webhook = settings.connected ? ' After a change, test the connection to Stripe.' : '';
  return (
    <form onSubmit={form.onSubmit(({ return_url }) => save.mutate(return_url))} noValidate>
      <Stack gap="sm" align="flex-start">
        <TextInput
          label="Where customers reach this server"
          description={`Links in mails start with it, and Stripe sends buyers there.${webhook}`}
          placeholder={settings.webhook_url.replace('/api/v1/billing/webhook', '')}
          disabled={!isOwner}
          w="100%"
          maw={560}
          {...form.getInputProps('return_url')}
        />
        {error && <ErrorMessage error={error} />}
        {isOwner && (
          <Button type="submit" loading={save.isPending}>
            Set address
          </Button>
        )}
      </Stack>
    </form>
  );
}
