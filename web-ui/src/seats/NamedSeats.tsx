// Seats that are assigned by name: list, assign, remove.

import { Text } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useId, useState } from 'react';
import { api, body } from '../api/client';
import { type Assignment, type License, queries } from '../api/queries';
import { useAccount, usePermissions } from '../auth/login';
import { quantity } from '../format/refusal';
import { seatNumber } from '../format/seats';
import { ShortId } from '../ui/CopyIcon';
import { ExportButton } from '../ui/ExportButton';
import { licenseExport } from '../ui/licenseColumns';
import { Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { SaveDialog } from '../ui/SaveDialog';
import { SearchBox } from '../ui/SearchBox';
import { Status } from '../ui/Status';
import { type Column, PagedTable } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { AllAssignedNote, AssignButton, assignableSeats, isAllAssigned } from './AssignSeat';
import { AssignSeatForm } from './AssignSeatForm';

const COLUMNS: Column<Assignment>[] = [
  { label: 'E-mail', wrap: true, cell: ({ email }) => <b>{email}</b> },
  { label: 'Name', wrap: true, cell: ({ person }) => person?.name },
  { label: 'Status', cell: (assignment) => <UsageStatus of={assignment} /> },
  { label: 'Assigned', cell: ({ assigned_at }) => <RelativeTime time={assigned_at} /> },
  {
    label: 'Assigned by',
    wrap: true,
    wide: true,
    cell: (assignment) => <AssignedBy of={assignment} />,
  },
];

function UsageStatus({ of: { sessions } }: { of: Assignment }) {
  if (sessions === 0) return <Status tone="quiet">not in use</Status>;
  return <Status tone="good">{sessions === 1 ? 'in use' : `in use, ${sessions} sessions`}</Status>;
}

/** Customers do not see which of the vendor's people or tokens assigned a seat. */
function AssignedBy({ of: { assigned_by, assigned_by_name } }: { of: Assignment }) {
  const isMember = useAccount()?.customer !== undefined;
  if (assigned_by === 'system') return 'the purchase';
  return assigned_by_name ?? (isMember ? 'the vendor' : <ShortId value={assigned_by} what="who assigned it" />);
}

export const hasNamedSeats = ({ plan, seats }: License) => plan.holder === 'named_user' || seats.assigned > 0;

export function NamedSeats({ license }: { license: License }) {
  const [search, setSearch] = useState('');
  const why = useId();
  const { dialog, open, close } = useDialog<'assign-seat' | `unassign:${string}`>();
  const query = useInfiniteQuery({ ...queries.assignments(license.id, search), refetchInterval: 5000 });
  const assigned = query.data?.pages.flatMap(({ items }) => items);
  const taken = assigned?.find(({ holder }) => dialog === `unassign:${holder}`);
  const mayAssign = usePermissions().assign;
  const seats = assignableSeats(license);
  const assign = mayAssign && license.status !== 'revoked' && (
    <AssignButton license={license} why={why} onOpen={() => open('assign-seat')} />
  );
  const actions: Column<Assignment> = {
    label: '',
    align: 'right',
    cell: (assignment) => (
      <RowButton of={`the seat of ${assignment.email}`} onClick={() => open(`unassign:${assignment.holder}`)}>
        Remove
      </RowButton>
    ),
  };
  return (
    <Panel
      title={`Named seats · ${license.seats.assigned} of ${seatNumber(seats)} assigned`}
      flush
      actions={
        <>
          <SearchBox label="E-mail or name" value={search} onChange={setSearch} />
          {license.seats.assigned > 0 && assign}
          {license.seats.assigned > 0 && (
            <ExportButton<License & { email: string }>
              name="named-seats"
              read={async (cursor) => {
                const params = { path: { id: license.id }, query: { limit: 200, cursor, search: search || undefined } };
                const page = await body(api.GET('/api/v1/licenses/{id}/assignments', { params }));
                return { ...page, items: page.items.map(({ email }) => ({ ...license, email })) };
              }}
              columns={[['User', ({ email }) => email], ...licenseExport]}
            />
          )}
        </>
      }
    >
      {license.plan.holder !== 'named_user' && (
        <Text size="sm" c="dimmed" className="inside">
          The plan does not use named seats, so anybody can take a seat and these assignments have no effect.
        </Text>
      )}
      {assign && isAllAssigned(license) && (
        <div className="inside">
          <AllAssignedNote license={license} id={why} />
        </div>
      )}
      <PagedTable
        label="Named seats"
        query={query}
        id={({ holder }) => holder}
        columns={mayAssign ? [...COLUMNS, actions] : COLUMNS}
        empty={
          search ? (
            <EmptyState title={`No assigned seat matches "${search}"`} />
          ) : (
            <EmptyState title="No seats assigned yet" action={assign}>
              Only people with an assigned seat can use this license.
              {!mayAssign && ' A team admin assigns the seats.'}
            </EmptyState>
          )
        }
      />
      {/* Not beside the button, which moves when the first seat is assigned. */}
      {dialog === 'assign-seat' && <AssignSeatForm license={license} onClose={close} />}
      {taken && <UnassignDialog license={license} assignment={taken} onClose={close} />}
    </Panel>
  );
}

function UnassignDialog(props: { license: License; assignment: Assignment; onClose: () => void }) {
  const { license, assignment } = props;
  const { email, person, sessions } = assignment;
  const name = person?.name ?? email;
  return (
    <SaveDialog
      title={`Remove the seat of ${email}`}
      submit="Remove seat"
      danger
      send={(_, header) =>
        api.POST('/api/v1/licenses/{id}/unassign', { params: { path: { id: license.id }, header }, body: { email } })
      }
      successMessage={() => `${email} no longer has a seat.`}
      onClose={props.onClose}
    >
      <Text size="sm">
        {sessions === 0
          ? 'The seat is not in use.'
          : `This ends ${quantity(sessions, 'live session')} of ${name} immediately. The application shows why.`}{' '}
        {license.plan.holder === 'named_user'
          ? `${name} cannot use this license until you assign a seat again.`
          : 'The plan does not use named seats, so they can still take any free seat.'}
      </Text>
    </SaveDialog>
  );
}
