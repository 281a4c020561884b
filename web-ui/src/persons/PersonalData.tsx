// Exports and erases the personal data of a customer or a person.
import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, body, type Schemas } from '../api/client';
import { Callout } from '../ui/Callout';
import { download } from '../ui/download';
import { FactList } from '../ui/FactList';
import { QueryResult } from '../ui/QueryResult';
import { SaveDialog } from '../ui/SaveDialog';

interface Props {
  whose: Schemas['ErasureRequest'];
  name: string;
  onClose: () => void;
}

async function readAll(whose: Props['whose']) {
  const first = await api.POST('/api/v1/personal-data/export', { body: whose });
  const { data } = first;
  while (data?.next_cursor != null) {
    const next = { ...whose, cursor: data.next_cursor };
    const { next_cursor, ...lists } = await body(api.POST('/api/v1/personal-data/export', { body: next }));
    for (const name of Object.keys(lists) as (keyof typeof lists)[]) data[name] = data[name].concat(lists[name]);
    data.next_cursor = next_cursor;
  }
  return first;
}

export function ExportData({ whose, name, onClose }: Props) {
  return (
    <SaveDialog
      title={`Export the data of ${name}`}
      submit="Download"
      send={() => readAll(whose)}
      onDone={({ next_cursor, ...data }) => {
        const file = new Blob([JSON.stringify(data, null, 2)], { type: 'application/json' });
        download(`${whose.customer ?? whose.person}.json`, file);
        onClose();
      }}
      onClose={onClose}
    >
      <Text size="sm">
        The file has everything that is stored about them, except passwords and keys. The activity records this export.
      </Text>
    </SaveDialog>
  );
}

export function EraseData({ whose, name, onClose }: Props) {
  const preview = useQuery({
    queryKey: ['erasure', whose],
    queryFn: () => body(api.POST('/api/v1/personal-data/preview', { body: whose })),
    staleTime: 'static',
    gcTime: 0,
  });
  return (
    <SaveDialog
      title={`Erase the data of ${name}?`}
      submit="Erase"
      danger
      waits={preview.data?.obstacles.length !== 0}
      send={(_, header) => api.POST('/api/v1/personal-data/erase', { params: { header }, body: whose })}
      successMessage={() => 'The data is erased.'}
      onClose={onClose}
    >
      <Text size="sm">
        Names, addresses and the names of computers are erased, also from the activity. Licenses keep working, and
        amounts stay. This cannot be undone. Earlier backups keep the data.
      </Text>
      <QueryResult query={preview}>
        {(report) => (
          <>
            <FactList
              facts={{
                People: report.people,
                Computers: report.computers,
                Sessions: report.sessions,
                'Named seats': report.named_seats,
                Rules: report.rules,
                'Activity records': report.audit_records,
              }}
            />
            {report.obstacles.length > 0 && <Callout tone="bad">{report.obstacles.join(' ')}</Callout>}
            {report.notes.length > 0 && <Callout>{report.notes.join(' ')}</Callout>}
          </>
        )}
      </QueryResult>
    </SaveDialog>
  );
}
