// The time zone in which the dates of licenses begin and end.
import { Button, Select, Stack } from '@mantine/core';
import { useMemo, useState } from 'react';
import { api } from '../../api/client';
import { useSave } from '../../api/useSave';
import { usePermissions } from '../../auth/login';
import { readerZone, setVendorZone, UTC, vendorZone } from '../../format/timeZone';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';

/** The likely zones first: the current one, the reader's, and UTC. */
function zones(current: string) {
  const names = new Set([current, readerZone(), UTC, ...Intl.supportedValuesOf('timeZone')]);
  return [...names].map((value) => ({ value, label: value.replaceAll('_', ' ') }));
}

export function TimeZone() {
  const { administer } = usePermissions();
  const current = vendorZone();
  const options = useMemo(() => zones(current), [current]);
  const [zone = current, setZone] = useState<string>();
  const save = useSave({
    send: (time_zone: string, header) => api.PUT('/api/v1/time-zone', { params: { header }, body: { time_zone } }),
    successMessage: () => 'The time zone was saved.',
    onDone: ({ time_zone }) => setVendorZone(time_zone),
  });
  return (
    <Panel title="Time zone">
      <Stack gap="sm" align="flex-start" maw={560}>
        <Select
          label="Where the days of a license begin and end"
          description="Existing licenses start and end at the same moment as before, so their dates may be shown a day earlier or later. Type a city to search."
          searchable
          limit={30}
          allowDeselect={false}
          nothingFoundMessage="No time zone found. Try a large city nearby."
          disabled={!administer}
          data={options}
          value={zone}
          onFocus={(event) => event.currentTarget.select()}
          onChange={(value) => setZone(value ?? zone)}
        />
        {save.error && <ErrorMessage error={save.error} />}
        {administer && (
          <Button loading={save.isPending} onClick={() => save.mutate(zone)}>
            Set time zone
          </Button>
        )}
      </Stack>
    </Panel>
  );
}
