// The dialogs of the Stripe settings.
import { Checkbox, NativeSelect, NumberInput, PasswordInput, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { BillingSettings } from '../../api/billing';
import { api, type Schemas } from '../../api/client';
import { useSave } from '../../api/useSave';
import { SERVER_URL } from '../../basePath';
import { StripeLink } from '../../billing/StripeLink';
import { useDraft } from '../../drafts';
import { useFieldErrors } from '../../forms/useFieldErrors';
import { CopyIcon } from '../../ui/CopyIcon';
import { FormDialog } from '../../ui/FormDialog';
import { SaveDialog } from '../../ui/SaveDialog';

export const ON_REFUND = {
  end: 'End the license',
  revoke: 'Revoke the license',
  keep: 'Keep it after a refund, end it after a dispute',
};
export const ON_DISPUTE = { flag: 'Show it as at risk', suspend: 'Suspend the license' };

interface Props {
  settings: BillingSettings;
  onClose: () => void;
}

const useSaveSettings = (onDone: (settings: BillingSettings) => void) =>
  useSave({
    send: (body: Schemas['BillingSettingsChange'], header) =>
      api.PATCH('/api/v1/billing/settings', { params: { header }, body }),
    successMessage: () => 'The Stripe settings were saved.',
    onDone,
  });

export function ConnectForm({ settings, onClose }: Props) {
  const { connected, webhook_events } = settings;
  const needed = (text: string) => (connected || text.trim() ? null : 'Paste it from Stripe.');
  const form = useForm({
    initialValues: { return_url: settings.return_url ?? SERVER_URL, api_key: '', webhook_secrets: '' },
    validate: { api_key: needed },
  });
  useDraft(form, ['api_key', 'webhook_secrets']);
  const createWebhook = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/billing/webhook-endpoint', { params: { header } }),
    onDone: onClose,
  });
  const save = useSaveSettings(({ webhook_secret_hints, webhook_url }) =>
    form.values.webhook_secrets.trim() ||
    (webhook_secret_hints.length && webhook_url === settings.webhook_url && !form.values.api_key.trim())
      ? onClose()
      : createWebhook.mutate(undefined),
  );
  const error = useFieldErrors(form, save.error, { return_url: {}, api_key: {}, webhook_secrets: {} });
  const return_url = form.values.return_url.trim().replace(/\/+$/, '');
  const webhook = `${return_url}/api/v1/billing/webhook`;
  const submit = ({ api_key, webhook_secrets }: typeof form.values) =>
    save.mutate({
      return_url,
      api_key: api_key.trim() || undefined,
      webhook_secrets: webhook_secrets.match(/[^\s,]+/g) ?? undefined,
    });
  return (
    <FormDialog
      title="Connect Stripe"
      submit="Save"
      busy={save.isPending || createWebhook.isPending}
      error={error ?? createWebhook.error}
      onSubmit={form.onSubmit(submit)}
      onClose={onClose}
    >
      {!settings.return_url && (
        <TextInput
          label="Public address of this server"
          description="Stripe sends buyers and webhooks here, and links in mails start with it."
          {...form.getInputProps('return_url')}
        />
      )}
      <Text size="sm">
        1. <StripeLink to="apikeys">Create a restricted key</StripeLink> that may write Checkout Sessions, Customers,
        Customer portal, Invoices, Prices, Products, Subscriptions and Webhook Endpoints, and read Charges, Coupons,
        Disputes, Events, Payment Intents, Payment Methods, Promotion Codes and Refunds. usher then creates its webhook
        endpoint.
      </Text>
      <PasswordInput
        label="API key"
        placeholder={connected ? 'Unchanged' : 'rk_test_…'}
        autoComplete="off"
        data-autofocus
        {...form.getInputProps('api_key')}
      />
      <details
        open={
          Boolean(createWebhook.error || save.error?.fields.some(({ field }) => field === 'webhook_secrets')) ||
          undefined
        }
      >
        <Text component="summary" size="sm">
          Add the webhook endpoint yourself
        </Text>
        <Stack gap="sm" mt="sm">
          <Text size="sm">
            <StripeLink to="webhooks">Add an endpoint at Stripe</StripeLink> with this address:
          </Text>
          <div className="secret">
            <span data-testid="webhook-url">{webhook}</span>
            <CopyIcon value={webhook} what="webhook address" />
          </div>
          <details>
            <Text component="summary" size="sm">
              The {webhook_events.length} events to select
            </Text>
            <div className="secret" data-testid="webhook-events">
              {webhook_events.join('\n')}
            </div>
          </details>
          <PasswordInput
            label="Signing secret"
            description="Separate several with commas. They replace all stored ones."
            placeholder={connected ? 'Unchanged' : 'whsec_…'}
            autoComplete="off"
            {...form.getInputProps('webhook_secrets')}
          />
        </Stack>
      </details>
      <Text size="sm">
        2. <StripeLink to="settings/billing/portal">Save the settings of the customer portal</StripeLink> once, so that
        buyers can change their card.
      </Text>
    </FormDialog>
  );
}

const options = (names: { [value: string]: string }) =>
  Object.entries(names).map(([value, label]) => ({ value, label }));

export function RulesForm({ settings, onClose }: Props) {
  const { grace_days, on_refund, on_dispute, automatic_tax, promotion_codes } = settings;
  const { managed_payments, require_terms, require_address } = settings;
  const purchases = { managed_payments, automatic_tax, require_address, require_terms, promotion_codes };
  const form = useForm({ initialValues: { grace_days, on_refund, on_dispute, ...purchases } });
  useDraft(form);
  const save = useSaveSettings(onClose);
  const error = useFieldErrors(form, save.error, { grace_days: { message: 'Enter 1 to 90 days.' } });
  const submit = form.onSubmit((values) => save.mutate(values));
  return (
    <FormDialog
      title="Billing rules"
      submit="Save"
      busy={save.isPending}
      error={error}
      onSubmit={submit}
      onClose={onClose}
    >
      <NumberInput
        label="Days of grace"
        description="How long a license works after the paid period, while Stripe retries the payment."
        allowDecimal={false}
        data-autofocus
        {...form.getInputProps('grace_days')}
      />
      <NativeSelect
        label="After a full refund or a lost dispute"
        description="An ended license can be bought again. Revoking is permanent."
        data={options(ON_REFUND)}
        {...form.getInputProps('on_refund')}
      />
      <NativeSelect label="While a dispute is open" data={options(ON_DISPUTE)} {...form.getInputProps('on_dispute')} />
      <Checkbox
        label="Let Stripe be the seller (Managed Payments)"
        description="Stripe collects and files taxes for purchases on its payment page. Each product needs a tax code."
        {...form.getInputProps('managed_payments', { type: 'checkbox' })}
      />
      <Checkbox
        label="Calculate taxes with Stripe Tax"
        description="Add your tax registrations at Stripe first."
        {...form.getInputProps('automatic_tax', { type: 'checkbox' })}
      />
      <Checkbox
        label="Require a billing address, and ask for a VAT id"
        {...form.getInputProps('require_address', { type: 'checkbox' })}
      />
      <Checkbox
        label="Buyers must accept your terms"
        description="Enter their address under Settings, and in Stripe's public details."
        {...form.getInputProps('require_terms', { type: 'checkbox' })}
      />
      <Checkbox label="Accept promotion codes" {...form.getInputProps('promotion_codes', { type: 'checkbox' })} />
    </FormDialog>
  );
}

export function DisconnectForm({ onClose }: Pick<Props, 'onClose'>) {
  return (
    <SaveDialog
      title="Disconnect Stripe?"
      submit="Disconnect"
      danger
      send={(_, header) => api.DELETE('/api/v1/billing/settings', { params: { header } })}
      onClose={onClose}
    >
      <Text size="sm">
        usher deletes the key and the signing secrets. Stripe continues to charge your customers, but their licenses are
        no longer extended.
      </Text>
    </SaveDialog>
  );
}
