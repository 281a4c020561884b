// Identity providers: list, add, edit, remove.

import { Button, Menu, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { type Person, type Provider, queries } from '../../api/queries';
import { usePermissions } from '../../auth/login';
import { affectedByRemoval, KINDS } from '../../format/identityProvider';
import { IdentityProviderForm } from '../../forms/IdentityProviderForm';
import { MoreMenu } from '../../ui/MoreMenu';
import { Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { SaveDialog } from '../../ui/SaveDialog';
import { Status } from '../../ui/Status';
import { type Column, Table } from '../../ui/Table';
import { useDialog } from '../../ui/useDialog';

const COLUMNS: Column<Provider>[] = [
  {
    label: 'Name',
    wrap: true,
    cell: ({ name, kind }) => (
      <span>
        <b>{name}</b> {KINDS[kind].name !== name && <span className="dim">{KINDS[kind].name}</span>}
      </span>
    ),
  },
  { label: 'Address', wrap: true, cell: ({ issuer }) => issuer },
  {
    label: 'Sign-in',
    cell: ({ client_id }) => (client_id ? <Status tone="good">on</Status> : <Status tone="quiet">off</Status>),
  },
  {
    label: 'Unknown users',
    wide: true,
    cell: ({ self_registration }) => (self_registration ? 'become customers' : 'cannot sign in'),
  },
  {
    label: 'Tokens for seats',
    wrap: true,
    cell: ({ accept_on_acquire, audience, customer_name }) =>
      accept_on_acquire ? `audience ${audience}${customer_name ? `, only for ${customer_name}` : ''}` : null,
  },
  { label: 'Keys', wide: true, cell: ({ keys, kind }) => (kind === 'github' ? null : keys ? 'pinned' : 'fetched') },
];

/** How many affected people are listed by name. */
const NAMED = 8;

export function IdentityProviders() {
  const providers = useQuery(queries.providers);
  const { dialog, open, close } = useDialog<'provider' | `${'change' | 'remove'}:${string}`>();
  const asked = (name: 'change' | 'remove') => providers.data?.items.find(({ id }) => dialog === `${name}:${id}`);
  const [changed, removed] = [asked('change'), asked('remove')];
  const mayChange = usePermissions().administer;
  const add = mayChange && <Button onClick={() => open('provider')}>Add a provider</Button>;
  const actions: Column<Provider> = {
    label: '',
    align: 'right',
    cell: (provider) => <Actions provider={provider} onAsk={(ask) => open(`${ask}:${provider.id}`)} />,
  };
  return (
    <Panel title="Identity providers" flush actions={providers.data?.items.length ? add : undefined}>
      <QueryResult query={providers}>
        {({ items }) =>
          items.length === 0 ? (
            <EmptyState title="No identity providers" action={add}>
              People sign in with a password. Add Google, GitHub or your company's provider to let them sign in with
              that account, and to count seats by user.
            </EmptyState>
          ) : (
            <Table label="Identity providers" rows={items} columns={mayChange ? [...COLUMNS, actions] : COLUMNS} />
          )
        }
      </QueryResult>
      {dialog === 'provider' && <IdentityProviderForm onClose={close} />}
      {changed && <IdentityProviderForm provider={changed} onClose={close} />}
      {removed && <Remove provider={removed} onClose={close} />}
    </Panel>
  );
}

function Actions({ provider, onAsk }: { provider: Provider; onAsk: (ask: 'change' | 'remove') => void }) {
  return (
    <MoreMenu of="row" label={`More about ${provider.name}`}>
      <Menu.Item data-autofocus onClick={() => onAsk('change')}>
        Edit …
      </Menu.Item>
      <Menu.Item c="var(--usher-bad)" onClick={() => onAsk('remove')}>
        Remove …
      </Menu.Item>
    </MoreMenu>
  );
}

function Remove({ provider, onClose }: { provider: Provider; onClose: () => void }) {
  const persons = useQuery(queries.allPersons);
  return (
    <SaveDialog
      title={`Remove ${provider.name}`}
      submit="Remove provider"
      danger
      waits={persons.isPending}
      send={(_, header) =>
        api.DELETE('/api/v1/identity-providers/{id}', { params: { path: { id: provider.id }, header } })
      }
      successMessage={() => `${provider.name} was removed.`}
      onClose={onClose}
    >
      <QueryResult query={persons}>
        {({ items, complete }) => <Consequences provider={provider} persons={items} complete={complete} />}
      </QueryResult>
      {provider.accept_on_acquire && (
        <Text size="sm">Its tokens can no longer be used to take seats. Seats in use stay in use.</Text>
      )}
    </SaveDialog>
  );
}

function Consequences(props: { provider: Provider; persons: Person[]; complete: boolean }) {
  const { locked, others } = affectedByRemoval(props.persons, props.provider.id);
  return (
    <>
      {locked.length === 0 && others.length === 0 && (
        <Text size="sm">{props.complete ? 'Nobody has' : 'None of the first 2,000 people has'} signed in with it.</Text>
      )}
      {locked.length > 0 && (
        <div>
          <Text size="sm">
            {props.complete ? '' : 'At least '}
            {locked.length === 1
              ? '1 person can no longer sign in until you send them a password link:'
              : `${locked.length} people can no longer sign in until you send them a password link:`}
          </Text>
          <ul className="named">
            {locked.slice(0, NAMED).map(({ id, name, email }) => (
              <li key={id}>
                {name} <span className="dim">{email}</span>
              </li>
            ))}
            {locked.length > NAMED && <li className="dim">and {locked.length - NAMED} more</li>}
          </ul>
        </div>
      )}
      {others.length > 0 && (
        <Text size="sm">
          {others.length === 1 ? '1 person is' : `${others.length} people are`} signed out, but can sign in another way.
        </Text>
      )}
    </>
  );
}
