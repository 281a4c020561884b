// A list of people with their actions: all people, or those of one customer.

import { Menu } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import type { Schemas } from '../api/client';
import { type Customer, type Person, queries } from '../api/queries';
import { useAccount, usePermissions } from '../auth/login';
import { personStatus } from '../format/person';
import { ContactForm } from '../forms/ContactForm';
import { PersonForm } from '../forms/PersonForm';
import { CustomerLink } from '../ui/CustomerName';
import { MoreMenu } from '../ui/MoreMenu';
import { RoleName } from '../ui/RoleName';
import { Status } from '../ui/Status';
import { type Column, PagedTable, type Sorting } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { InvitationLinks } from './InvitationLinks';
import { PersonActionDialog, type Question } from './PersonActionDialog';
import { EraseData, ExportData } from './PersonalData';

type Action = Question | 'edit' | 'export' | 'erase';
type PersonSort = Schemas['PersonSort'];
type PersonColumn = Column<Person, PersonSort>;

const CUSTOMER: PersonColumn = {
  label: 'Customer',
  wrap: true,
  cell: ({ customer, customer_name }) => (customer ? <CustomerLink id={customer} name={customer_name ?? ''} /> : null),
};

export const personColumns: PersonColumn[] = [
  { label: 'Name', wrap: true, sort: 'name', cell: (person) => <Name person={person} /> },
  { label: 'E-mail', sort: 'email', wrap: true, cell: ({ email }) => email },
  { label: 'Role', cell: ({ role }) => <RoleName role={role} /> },
  { label: 'State', cell: (person) => <State person={person} /> },
  {
    label: 'Two-factor',
    wide: true,
    cell: ({ totp }) => (totp ? <Status tone="good">on</Status> : <Status tone="quiet">off</Status>),
  },
  { label: 'Last seen', cell: ({ seen_at, signed_in_at }) => <RelativeTime time={seen_at ?? signed_in_at} /> },
];

export function PersonTable(props: {
  label: string;
  filter: { search?: string; role?: Schemas['RoleName']; customer?: string };
  sorting: Sorting<PersonSort>;
  /** Whether to show each person's customer. */
  withCustomer?: boolean;
  empty: ReactNode;
}) {
  const { filter, sorting } = props;
  const { dialog, open, close } = useDialog<`${Action}:${string}`>();
  const [link, setLink] = useState<Schemas['PersonWithLink'] | null>(null);
  const [left, setLeft] = useState<{ customer: Customer; replaces: string } | null>(null);
  const query = useInfiniteQuery(queries.persons(filter, { sort: sorting.sort, order: sorting.order }));
  const [ask, id] = dialog?.split(':') ?? [];
  const person = query.data?.pages.flatMap(({ items }) => items).find((person) => person.id === id);
  const mayInvite = usePermissions().invite;
  const actions: PersonColumn = {
    label: '',
    align: 'right',
    cell: (person) => <Actions person={person} onAsk={(ask) => open(`${ask}:${person.id}`)} />,
  };
  const [name, ...rest] = personColumns as [PersonColumn, ...PersonColumn[]];
  const columns = [name, ...(props.withCustomer ? [CUSTOMER] : []), ...rest, ...(mayInvite ? [actions] : [])];
  return (
    <>
      <PagedTable label={props.label} query={query} sorting={sorting} columns={columns} empty={props.empty} />
      {person && ask === 'edit' && <PersonForm person={person} onClose={close} onLink={setLink} />}
      {person && ask === 'export' && <ExportData whose={{ person: person.id }} name={person.name} onClose={close} />}
      {person && ask === 'erase' && <EraseData whose={{ person: person.id }} name={person.name} onClose={close} />}
      {person && ask !== 'edit' && ask !== 'export' && ask !== 'erase' && (
        <PersonActionDialog
          person={person}
          ask={ask as Question}
          onClose={close}
          onLink={setLink}
          onContactLeft={(customer) => setLeft({ customer, replaces: person.name })}
        />
      )}
      {left && <ContactForm {...left} onClose={() => setLeft(null)} />}
      <InvitationLinks invited={link ? [link] : []} onClose={() => setLink(null)} />
    </>
  );
}

function Name({ person }: { person: Person }) {
  const isSelf = useAccount()?.id === person.id;
  return (
    <b>
      {person.name}
      {isSelf && <span className="dim"> (you)</span>}
    </b>
  );
}

function State({ person }: { person: Person }) {
  const { tone, words } = personStatus(person);
  return <Status tone={tone}>{words}</Status>;
}

function Actions({ person, onAsk }: { person: Person; onAsk: (ask: Action) => void }) {
  const { administer } = usePermissions();
  const isSelf = useAccount()?.id === person.id;
  return (
    <MoreMenu of="row" label={`More about ${person.name}`}>
      <Menu.Item data-autofocus onClick={() => onAsk('edit')}>
        Edit …
      </Menu.Item>
      <Menu.Item onClick={() => onAsk('link')}>
        {person.has_password ? 'Password reset link …' : 'New invitation link …'}
      </Menu.Item>
      {person.totp && !isSelf && <Menu.Item onClick={() => onAsk('totp')}>Turn off two-factor …</Menu.Item>}
      {person.logins > 0 && !isSelf && <Menu.Item onClick={() => onAsk('logins')}>Sign out everywhere …</Menu.Item>}
      {administer && <Menu.Item onClick={() => onAsk('export')}>Export personal data …</Menu.Item>}
      {!isSelf && (
        <>
          <Menu.Item onClick={() => onAsk(person.disabled ? 'enable' : 'disable')}>
            {person.disabled ? 'Enable …' : 'Disable …'}
          </Menu.Item>
          <Menu.Item c="var(--usher-bad)" onClick={() => onAsk('remove')}>
            Remove …
          </Menu.Item>
          {administer && (
            <Menu.Item c="var(--usher-bad)" onClick={() => onAsk('erase')}>
              Erase personal data …
            </Menu.Item>
          )}
        </>
      )}
    </MoreMenu>
  );
}
