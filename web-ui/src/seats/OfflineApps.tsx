// The applications of a license that went silent and may still run offline.
import { Button } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { type License, queries } from '../api/queries';
import { useSave } from '../api/useSave';
import { dateTimeText } from '../format/time';
import { Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { DeviceName } from '../ui/Requester';
import { PagedTable } from '../ui/Table';
import { endSessions } from './endSessions';

/** `mayWriteOff` is for staff, who can stop counting an application whose session the customer has ended. */
export function OfflineApps({ license, mayWriteOff = false }: { license: License; mayWriteOff?: boolean }) {
  const query = useInfiniteQuery({ ...queries.ghosts(license.id), refetchInterval: 5000 });
  return (
    <Panel title={`Offline apps · ${license.seats.ghosts}`} flush>
      <PagedTable
        label="Offline apps"
        query={query}
        id={({ holder }) => holder}
        columns={[
          { label: 'Computer', wrap: true, cell: (ghost) => <DeviceName refusal={ghost} /> },
          { label: 'May run until', cell: ({ grace_until }) => dateTimeText(grace_until) },
          ...(mayWriteOff ? [{ label: 'Ended by the customer', cell: writeOff }] : []),
        ]}
        empty={<EmptyState title="No offline apps" />}
      />
    </Panel>
  );
}

const writeOff = ({ revoked_session }: { revoked_session?: string | null }) =>
  revoked_session && <WriteOff session={revoked_session} />;

function WriteOff({ session }: { session: string }) {
  const save = useSave({
    send: () => endSessions([{ session }], 'not counted as an offline app'),
    successMessage: () => 'The application does not count any more.',
  });
  return (
    <Button variant="default" size="compact-xs" loading={save.isPending} onClick={() => save.mutate(undefined)}>
      Stop counting
    </Button>
  );
}
