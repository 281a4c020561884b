import { Button, Text } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import { queries, type Token } from '../api/queries';
import { usePermissions } from '../auth/login';
import { tokenName } from '../format/apiToken';
import { UTC } from '../format/timeZone';
import { ApiTokenForm } from '../forms/ApiTokenForm';
import { ActorName } from '../ui/ActorName';
import { ShortId } from '../ui/CopyIcon';
import { CustomerName } from '../ui/CustomerName';
import { OneTimeSecret } from '../ui/OneTimeSecret';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { SaveDialog } from '../ui/SaveDialog';
import { Status } from '../ui/Status';
import { PagedTable } from '../ui/Table';
import { EndDate, RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';

export function Page() {
  const { dialog, open, close } = useDialog<'new' | `revoke:${string}`>();
  const [secret, setSecret] = useState<string | null>(null);
  const query = useInfiniteQuery(queries.tokens);
  const tokens = query.data?.pages.flatMap(({ items }) => items) ?? [];
  const revoked = tokens.find(({ id }) => dialog === `revoke:${id}`);
  const mayChange = usePermissions().administer;
  return (
    <PageLayout
      title="API tokens"
      about="For programs that call the API"
      actions={mayChange && <Button onClick={() => open('new')}>New token</Button>}
    >
      <Panel flush>
        <PagedTable
          label="API tokens"
          query={query}
          columns={[
            { label: 'Name', wrap: true, cell: ({ name }) => <b>{tokenName(name)}</b> },
            {
              label: 'Scope',
              wrap: true,
              cell: ({ scope, customer, shop }) => (
                <>
                  {scope}
                  {shop && ` of ${shop}`}
                  {customer && (
                    <>
                      {' '}
                      of <CustomerName id={customer} />
                    </>
                  )}
                </>
              ),
            },
            { label: 'Status', cell: stateOf },
            { label: 'Creator', cell: creatorOf },
            { label: 'Created', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
            {
              label: 'Expires',
              cell: ({ expires_at }) => <EndDate time={expires_at} zone={UTC} />,
            },
            { label: 'Id', cell: ({ id }) => <ShortId value={id} /> },
            {
              label: '',
              align: 'right',
              cell: (token) =>
                mayChange && !token.revoked_at ? (
                  <RowButton of={token.name} onClick={() => open(`revoke:${token.id}`)}>
                    Revoke
                  </RowButton>
                ) : null,
            },
          ]}
          empty={<EmptyState title="No API tokens yet">Programs need a token to call the API.</EmptyState>}
        />
      </Panel>
      {dialog === 'new' && <ApiTokenForm onClose={close} onDone={({ token }) => setSecret(token)} />}
      {revoked && <Revoke token={revoked} onClose={close} />}
      <OneTimeSecret title="API token" secret={secret} what="token" onClose={() => setSecret(null)}>
        This token is shown only once. Keep it secret, like a password.
      </OneTimeSecret>
    </PageLayout>
  );
}

function stateOf({ revoked_at, expires_at, stopped }: Token) {
  if (revoked_at) return <Status tone="bad">revoked</Status>;
  if (expires_at && Date.parse(expires_at) < Date.now()) return <Status tone="bad">expired</Status>;
  if (stopped) return <Status tone="bad">creator lost access</Status>;
  return <Status tone="good">valid</Status>;
}

function creatorOf({ creator_email, created_by, stopped }: Token) {
  if (creator_email) return creator_email;
  if (stopped) return <span className="dim">a removed person</span>;
  return created_by && <ActorName id={created_by} />;
}

function Revoke({ token, onClose }: { token: Token; onClose: () => void }) {
  return (
    <SaveDialog
      title={`Revoke ${token.name}`}
      submit="Revoke"
      danger
      send={(_, header) => api.POST('/api/v1/tokens/{id}/revoke', { params: { path: { id: token.id }, header } })}
      successMessage={({ name }) => `${name} was revoked.`}
      onClose={onClose}
    >
      <Text size="sm">Programs that use it lose access immediately. This cannot be undone.</Text>
    </SaveDialog>
  );
}
