// Who waits for a license, for how long, and for whom.
import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { type Holder, sharing, type Ticket } from '../api/sharing';
import { useSave } from '../api/useSave';
import { usePermissions } from '../auth/login';
import { countsText } from '../format/units';
import { ErrorMessage } from '../ui/ErrorMessage';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { Status } from '../ui/Status';
import { type Column, Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';

function Who({ of: { user, system_user, hostname, project } }: { of: Ticket | Holder }) {
  const [name = 'Unnamed', ...more] = [user ?? system_user, hostname, project && `project ${project}`].filter(Boolean);
  return (
    <div>
      <b>{name}</b>
      <div className="dim small">{more.join(' · ')}</div>
    </div>
  );
}

function State({ ticket: { state, waits_for } }: { ticket: Ticket }) {
  if (state === 'ready') return <Status tone="good">starting</Status>;
  if (state === 'missed') return <Status tone="quiet">passed over</Status>;
  if (state === 'saving') return <Status tone="warn">next: nobody may pass</Status>;
  if (waits_for?.rule) return <Status tone="quiet">at the maximum of rule {waits_for.rule}</Status>;
  return <Status tone="quiet">waits{waits_for && ` for ${waits_for.unit}`}</Status>;
}

const share = ({ units }: Ticket | Holder) => countsText(units) || 'a seat';

const TICKETS: Column<Ticket>[] = [
  { label: 'Position', cell: ({ position }) => position },
  { label: 'Who', wrap: true, cell: (ticket) => <Who of={ticket} /> },
  { label: 'Needs', wrap: true, cell: share },
  { label: 'Joined', cell: ({ since }) => <RelativeTime time={since} often /> },
  { label: 'Priority', wide: true, cell: ({ priority }) => priority },
  { label: 'State', cell: (ticket) => <State ticket={ticket} /> },
];

const KINDS = { session: 'running', loan: 'borrowed', ghost: 'offline' };

const HOLDERS: Column<Holder & { place: number }>[] = [
  { label: 'Who', wrap: true, cell: (holder) => <Who of={holder} /> },
  { label: 'Holds', wrap: true, cell: share },
  { label: 'Started', cell: ({ since }) => <RelativeTime time={since} often /> },
  { label: 'State', cell: ({ kind }) => <Status tone={kind === 'session' ? 'good' : 'quiet'}>{KINDS[kind]}</Status> },
];

export function Queue({ license }: { license: License }) {
  const query = useQuery(sharing.queue(license.id));
  const end = useSave({
    send: (id: string, header) =>
      api.POST('/api/v1/licenses/{id}/end-ticket', { params: { path: { id: license.id }, header }, body: { id } }),
    successMessage: () => 'The ticket has ended. If its job still waits, it joins at the end.',
  });
  const ending: Column<Ticket> = {
    label: '',
    align: 'right',
    cell: ({ id, position }) => (
      <RowButton of={`ticket ${position}`} onClick={() => end.mutate(id)}>
        End
      </RowButton>
    ),
  };
  const columns = usePermissions().support ? [...TICKETS, ending] : TICKETS;
  const holders = query.data?.holders.map((holder, place) => ({ ...holder, place })) ?? [];
  return (
    <>
      <Panel title={`Queue · ${(query.data?.total ?? license.waiting ?? 0).toLocaleString('en')}`} flush>
        <QueryResult query={query}>
          {({ tickets, total }) => (
            <>
              <Table label="Queue" rows={tickets} columns={columns} id={({ position }) => position} />
              {end.error && <ErrorMessage error={end.error} />}
              {total > tickets.length && (
                <Text className="inside" size="xs" c="dimmed">
                  {(total - tickets.length).toLocaleString('en')} more are waiting.
                </Text>
              )}
            </>
          )}
        </QueryResult>
      </Panel>
      {holders.length > 0 && (
        <Panel title="Who they wait for" flush>
          <Table label="Who they wait for" rows={holders} columns={HOLDERS} id={({ place }) => place} />
        </Panel>
      )}
    </>
  );
}
