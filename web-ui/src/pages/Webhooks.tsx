// Outgoing webhooks: endpoints and deliveries.
import { Button, Group } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { ErrorMessage } from '../ui/ErrorMessage';
import { OneTimeSecret } from '../ui/OneTimeSecret';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';
import { useDialog } from '../ui/useDialog';
import { Deliveries } from '../webhooks/Deliveries';
import { Remove, Replay, Rotate } from '../webhooks/EndpointDialogs';
import { EndpointForm } from '../webhooks/EndpointForm';

type Webhook = Schemas['Webhook'];

const DISABLED = {
  manual: 'disabled',
  gone: 'disabled by status 410',
  failing: 'disabled after 3 days of failures',
  copy: 'disabled in this copy',
};

function healthOf({ disabled, failing_since }: Webhook) {
  if (disabled) return <Status tone="bad">{DISABLED[disabled]}</Status>;
  return failing_since ? <Status tone="warn">failing</Status> : <Status tone="good">enabled</Status>;
}

export function Page() {
  const { dialog, open, close } = useDialog<string>();
  const [secret, setSecret] = useState<string | null>(null);
  const query = useQuery({
    queryKey: ['webhooks'],
    queryFn: () => body(api.GET('/api/v1/webhooks')),
    refetchInterval: 5000,
  });
  const test = useSave({
    send: (id: string, header) => api.POST('/api/v1/webhooks/{id}/test', { params: { path: { id }, header } }),
    successMessage: () => 'The test is queued. The deliveries show the result.',
  });
  const may = usePermissions();
  const [action, chosen] = dialog?.split(':') ?? [];
  const webhook = query.data?.items.find(({ id }) => id === chosen);
  const onDone = (saved: Webhook) => {
    close();
    setSecret(saved.secret ?? null);
  };
  return (
    <PageLayout
      title="Webhooks"
      about="Signed events for your own systems"
      actions={may.administer && <Button onClick={() => open('new')}>New endpoint</Button>}
    >
      {test.error && <ErrorMessage error={test.error} />}
      <Panel flush>
        <QueryResult query={query}>
          {({ items }) =>
            items.length === 0 ? (
              <EmptyState title="No endpoints yet">
                An endpoint receives an event when a license, customer or subscription changes.
              </EmptyState>
            ) : (
              <Table
                label="Endpoints"
                rows={items}
                columns={[
                  { label: 'URL', wrap: true, cell: ({ url }) => <b>{url}</b> },
                  { label: 'Events', wrap: true, cell: ({ events }) => events.join(', ') || 'all' },
                  { label: 'Status', cell: healthOf },
                  {
                    label: '',
                    align: 'right',
                    cell: (row) => <Actions webhook={row} open={open} onTest={test.mutate} />,
                  },
                ]}
              />
            )
          }
        </QueryResult>
      </Panel>
      {query.data && <Deliveries webhooks={query.data.items} />}
      {action === 'new' && <EndpointForm onClose={close} onDone={onDone} />}
      {webhook && action === 'edit' && <EndpointForm webhook={webhook} onClose={close} onDone={onDone} />}
      {webhook && action === 'rotate' && <Rotate webhook={webhook} onClose={close} onDone={onDone} />}
      {webhook && action === 'replay' && <Replay webhook={webhook} onClose={close} />}
      {webhook && action === 'remove' && <Remove webhook={webhook} onClose={close} />}
      <OneTimeSecret title="Signing secret" secret={secret} what="secret" onClose={() => setSecret(null)}>
        This secret is shown only once. Use it with a Standard Webhooks library to verify each request.
      </OneTimeSecret>
    </PageLayout>
  );
}

function Actions(props: { webhook: Webhook; open: (dialog: string) => void; onTest: (id: string) => void }) {
  const { id, url, disabled } = props.webhook;
  const { sell, administer } = usePermissions();
  const opener = (dialog: string, label: string) => (
    <RowButton of={url} onClick={() => props.open(`${dialog}:${id}`)}>
      {label}
    </RowButton>
  );
  return (
    <Group gap={5} justify="flex-end">
      {sell && !disabled && (
        <RowButton of={url} onClick={() => props.onTest(id)}>
          Test
        </RowButton>
      )}
      {sell && !disabled && opener('replay', 'Replay')}
      {administer && opener('edit', 'Edit')}
      {administer && opener('rotate', 'Rotate secret')}
      {administer && opener('remove', 'Remove')}
    </Group>
  );
}
