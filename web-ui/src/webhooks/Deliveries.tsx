import { Button } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import { pages } from '../api/queries';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { DetailDialog } from '../ui/DetailDialog';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FactList } from '../ui/FactList';
import { Panel } from '../ui/PageLayout';
import { PlainText } from '../ui/PlainText';
import { EmptyState } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { StateFilter } from '../ui/StateFilter';
import { Status } from '../ui/Status';
import { PagedTable, Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';

type Delivery = Schemas['WebhookDelivery'];

const TONES = { pending: 'warn', delivered: 'good', failed: 'bad' } as const;
const REFRESH_MS = 10_000;

const stateOf = ({ state }: Delivery) => <Status tone={TONES[state]}>{state}</Status>;
const isDue = ({ next_attempt_at }: Delivery) => Date.parse(next_attempt_at ?? '') < Date.now() + REFRESH_MS;

export function Deliveries({ webhooks }: { webhooks: Schemas['Webhook'][] }) {
  const { dialog, open, close } = useDialog<`delivery:${string}`>();
  const [state, setState] = useState<Delivery['state']>();
  const read = (cursor?: string) =>
    body(api.GET('/api/v1/webhook-deliveries', { params: { query: { cursor, state } } }));
  const query = useInfiniteQuery({
    ...pages(['webhook-deliveries', state], read),
    refetchInterval: ({ state }) => (state.data?.pages[0]?.items.some(isDue) ? 1000 : REFRESH_MS),
  });
  const opened = query.data?.pages.flatMap(({ items }) => items).find(({ id }) => dialog === `delivery:${id}`);
  return (
    <Panel flush title="Deliveries" actions={<StateFilter states={TONES} value={state} onChange={setState} />}>
      <PagedTable
        label="Deliveries"
        query={query}
        columns={[
          { label: 'Event', cell: ({ event }) => <b>{event}</b> },
          {
            label: 'Endpoint',
            wrap: true,
            cell: ({ webhook }) => webhooks.find(({ id }) => id === webhook)?.url ?? 'removed',
          },
          { label: 'Status', cell: stateOf },
          { label: 'Response', wrap: true, cell: ({ attempts: [last] }) => last?.status ?? last?.detail },
          { label: 'Created', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
          {
            label: '',
            align: 'right',
            cell: ({ id, event }) => (
              <RowButton of={event} onClick={() => open(`delivery:${id}`)}>
                Show
              </RowButton>
            ),
          },
        ]}
        empty={<EmptyState title="No deliveries">Deliveries are kept for 14 days.</EmptyState>}
      />
      {opened && <DeliveryDialog delivery={opened} onClose={close} />}
    </Panel>
  );
}

function DeliveryDialog({ delivery, onClose }: { delivery: Delivery; onClose: () => void }) {
  const mayResend = usePermissions().sell;
  const resend = useSave({
    send: (id: string, header) =>
      api.POST('/api/v1/webhook-deliveries/{id}/resend', { params: { path: { id }, header } }),
    successMessage: () => 'The event is queued.',
    onDone: onClose,
  });
  return (
    <DetailDialog title={delivery.event} onClose={onClose}>
      <FactList
        facts={{ Status: stateOf(delivery), 'Next attempt': <RelativeTime time={delivery.next_attempt_at} /> }}
      />
      <PlainText title={delivery.event_id}>{JSON.stringify(JSON.parse(delivery.payload), null, 2)}</PlainText>
      <Table
        label="Attempts"
        rows={delivery.attempts}
        id={({ at }) => at}
        columns={[
          { label: 'Attempt', cell: ({ at }) => <RelativeTime time={at} /> },
          { label: 'Status', cell: ({ status }) => status ?? 'no response' },
          { label: 'Detail', wrap: true, cell: ({ detail }) => detail },
        ]}
      />
      {resend.error && <ErrorMessage error={resend.error} />}
      {mayResend && (
        <Button ml="auto" loading={resend.isPending} onClick={() => resend.mutate(delivery.id)}>
          Send again
        </Button>
      )}
    </DetailDialog>
  );
}
