import { Checkbox, SimpleGrid, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, type Schemas } from '../api/client';
import { useDraft } from '../drafts';
import { SaveDialog } from '../ui/SaveDialog';

const EVENTS: Schemas['WebhookEventType'][] = [
  'license.created',
  'license.updated',
  'license.suspended',
  'license.reinstated',
  'license.revoked',
  'license.expiring_soon',
  'license.expired',
  'license.fell_back',
  'license.seat_limit_reached',
  'license.unit_limit_reached',
  'activation.created',
  'activation.ended',
  'seat.assigned',
  'seat.unassigned',
  'meter.low',
  'meter.period_closed',
  'customer.created',
  'customer.updated',
  'payment.succeeded',
  'payment.refunded',
  'subscription.created',
  'subscription.updated',
  'subscription.payment_failed',
  'subscription.cancelled',
  'subscription.ended',
];

export function EndpointForm(props: {
  webhook?: Schemas['Webhook'];
  onClose: () => void;
  onDone: (webhook: Schemas['Webhook']) => void;
}) {
  const { webhook } = props;
  const form = useForm({
    initialValues: { url: webhook?.url ?? '', events: webhook?.events ?? [], enabled: !webhook?.disabled },
  });
  useDraft(form);
  return (
    <SaveDialog
      title={webhook ? 'Edit endpoint' : 'New endpoint'}
      submit="Save"
      form={form}
      fields={{ url: {} }}
      send={({ enabled, ...body }, header) =>
        webhook
          ? api.PATCH('/api/v1/webhooks/{id}', {
              params: { path: { id: webhook.id }, header },
              body: { ...body, enabled },
            })
          : api.POST('/api/v1/webhooks', { params: { header }, body })
      }
      onDone={props.onDone}
      onClose={props.onClose}
    >
      <TextInput
        label="URL"
        description="Internal addresses and plain HTTP need the server setting webhooks.allowed_networks."
        placeholder="https://example.com/webhooks"
        data-autofocus
        {...form.getInputProps('url')}
      />
      {webhook && <Checkbox label="Enabled" {...form.getInputProps('enabled', { type: 'checkbox' })} />}
      <Checkbox.Group label="Events" description="Choose none to receive all." {...form.getInputProps('events')}>
        <SimpleGrid cols={{ base: 1, xs: 2 }} verticalSpacing="xs" mt="xs">
          {EVENTS.map((event) => (
            <Checkbox key={event} value={event} label={event} />
          ))}
        </SimpleGrid>
      </Checkbox.Group>
    </SaveDialog>
  );
}
