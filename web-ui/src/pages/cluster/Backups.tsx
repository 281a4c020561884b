import { Button, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { queries } from '../../api/queries';
import { useSave } from '../../api/useSave';
import { sizeText } from '../../format/size';
import { Warnings } from '../../ui/Callout';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { FactList } from '../../ui/FactList';
import { Panel } from '../../ui/PageLayout';
import { RelativeTime } from '../../ui/Time';

export function Backups({ mayChange }: { mayChange: boolean }) {
  const { data } = useQuery(queries.backups);
  const save = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/cluster/backups', { params: { header } }),
    successMessage: () => 'The backup has started.',
  });
  if (!data) return null;
  const { last_good, warnings, nodes } = data;
  const destinations = [...new Set(nodes.flatMap(({ destination }) => destination ?? []))];
  const inProgress = nodes.flatMap(({ name, running }) =>
    running ? `${name} is ${running.step.replace('_', ' ')}: ${running.percent} %` : [],
  );
  return (
    <Panel title="Backups">
      <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
        <Warnings warnings={warnings} />
        {destinations.length > 0 && (
          <FactList
            wide={['Destination']}
            facts={{
              'Last good backup': last_good ? <RelativeTime time={last_good.at} /> : 'none',
              Size: last_good ? sizeText(last_good.bytes) : '–',
              'In progress': inProgress.join(', ') || 'none',
              Destination: destinations.join(', '),
            }}
          />
        )}
        {save.error && <ErrorMessage error={save.error} />}
        {mayChange && destinations.length > 0 && (
          <Button variant="default" w="fit-content" loading={save.isPending} onClick={() => save.mutate(undefined)}>
            Back up now
          </Button>
        )}
      </Stack>
    </Panel>
  );
}
