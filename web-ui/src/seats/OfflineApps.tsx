// The applications of a license that went silent and may still run offline.
import { useInfiniteQuery } from '@tanstack/react-query';
import { type License, queries } from '../api/queries';
import { dateTimeText } from '../format/time';
import { Panel } from '../ui/PageLayout';
import { EmptyState } from '../ui/QueryResult';
import { DeviceName } from '../ui/Requester';
import { PagedTable } from '../ui/Table';

export function OfflineApps({ license }: { license: License }) {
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
        ]}
        empty={<EmptyState title="No offline apps" />}
      />
    </Panel>
  );
}
