// The dialogs of a site.
import { NumberInput, SimpleGrid, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, type Schemas } from '../api/client';
import { useDraft } from '../drafts';
import { quantity } from '../format/refusal';
import { isUnlimited, seatNumber } from '../format/seats';
import { endOfDay, startOfDay } from '../format/time';
import { UTC } from '../format/timeZone';
import { PeriodInputs, periodError } from '../forms/PeriodInputs';
import { useNameSearch } from '../sharing/useUnitSearch';
import { FormDialog } from '../ui/FormDialog';
import { QueryResult } from '../ui/QueryResult';
import { SaveDialog } from '../ui/SaveDialog';
import { FileChoice, saveFile } from './files';
import { Inspection, useInspection } from './inspection';
import { UsageTotals } from './UsageTotals';

export function InstallForm({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  const inspection = useInspection(text);
  return (
    <SaveDialog
      title="Install a grant"
      submit="Install"
      waits={!inspection.data?.grant || Boolean(inspection.data.problem)}
      input={text}
      send={(file, header) => api.PUT('/api/v1/grant', { params: { header }, body: { file } })}
      successMessage={({ grant }) => `Grant ${grant?.serial} was installed.`}
      onClose={onClose}
    >
      <FileChoice label="Choose the grant file" onRead={setText} />
      <Inspection query={inspection} expected="grant" />
      <Text size="sm">This cannot be undone: only a newer grant can replace this one.</Text>
    </SaveDialog>
  );
}

export function RootForm({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  return (
    <SaveDialog
      title="Add a root key"
      submit="Add"
      waits={!text}
      input={text}
      send={(file, header) => api.POST('/api/v1/root-keys', { params: { header }, body: { file } })}
      successMessage={({ keys }) => `The site trusts ${quantity(keys.length, 'root key')}.`}
      onClose={onClose}
    >
      <FileChoice label="Choose the root file" onRead={setText} />
      <Text size="sm">
        If your vendor has a new root key, add its <code>vendor-root.json</code> before you install the next grant. That
        grant serves only applications that have the new key, so update them first.
      </Text>
    </SaveDialog>
  );
}

export function PoolForm(props: {
  license: Schemas['LicenseInGrant'];
  free: number;
  spare: { [unit: string]: number };
  onKey: (key: string) => void;
  onClose: () => void;
}) {
  const { license, free, spare, onKey, onClose } = props;
  const form = useForm({
    initialValues: {
      name: '',
      seats: (isUnlimited(free) ? free : Math.max(0, free - license.terms.overage_max)) as number | '',
      units: Object.values(spare) as (number | '')[],
    },
    validate: ({ name, seats, units }) => ({
      name: !name.trim() && 'Enter a name.',
      seats: seats === '' && 'Enter the number of seats.',
      ...Object.fromEntries(
        units.map((amount, place) => [`units.${place}`, amount === '' && 'Enter an amount, or 0.']),
      ),
    }),
  });
  useDraft(form);
  const { shown, search } = useNameSearch(Object.keys(spare));
  return (
    <SaveDialog
      title={`New pool of ${license.name}`}
      submit="Create pool"
      form={form}
      fields={{
        name: {},
        seats: {},
        ...Object.fromEntries(Object.keys(spare).map((unit, place) => [`units.${unit}`, { input: `units.${place}` }])),
      }}
      send={({ name, seats, units }, header) =>
        api.POST('/api/v1/grant/pools', {
          params: { header },
          body: {
            name,
            plan: license.plan,
            seats: Number(seats),
            units:
              license.units &&
              Object.fromEntries(Object.keys(spare).map((unit, place) => [unit, Number(units[place])])),
          },
        })
      }
      onDone={({ license_key }) => {
        onClose();
        onKey(license_key);
      }}
      onClose={onClose}
    >
      <TextInput label="Name" placeholder="Engineering" data-autofocus {...form.getInputProps('name')} />
      <NumberInput
        label="Seats"
        description={isUnlimited(free) ? `${seatNumber(free)} for each pool.` : `At most ${free}, including overage.`}
        allowDecimal={false}
        {...form.getInputProps('seats')}
      />
      {search}
      {Object.entries(spare).map(
        ([unit, left], place) =>
          (shown.has(place) || form.errors[`units.${place}`]) && (
            <NumberInput
              key={unit}
              label={`Amount of ${unit}`}
              description={`At most ${left.toLocaleString('en')}.`}
              allowDecimal={false}
              {...form.getInputProps(`units.${place}`)}
            />
          ),
      )}
    </SaveDialog>
  );
}

export function UsageReport({ grant, onClose }: { grant: Schemas['SiteGrant']; onClose: () => void }) {
  const [days, setDays] = useState({ first: '', last: '' });
  const [asked] = useDebouncedValue(days, 400);
  const period = {
    from: asked.first ? startOfDay(asked.first, UTC) : null,
    to: asked.last ? endOfDay(asked.last, UTC) : null,
  };
  const report = useQuery({
    queryKey: ['usage report', period],
    queryFn: () => body(api.POST('/api/v1/grant/usage', { body: period })),
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  });
  const save = () => {
    if (report.data) saveFile('site.usage', report.data.file);
    onClose();
  };
  return (
    <FormDialog
      title="Usage report"
      submit="Save file"
      busy={false}
      waits={!report.data || asked !== days}
      onSubmit={save}
      onClose={onClose}
    >
      <SimpleGrid cols={2}>
        <PeriodInputs days={days} onChange={setDays} error={report.error} />
      </SimpleGrid>
      {!periodError(report.error) && (
        <QueryResult query={report}>{({ usage }) => <UsageTotals usage={usage} grant={grant} />}</QueryResult>
      )}
      <Text size="sm">
        By default, the report has the last 90 days. The file has the peak and the numbers of sessions and refusals for
        each hour, the units and activations of each day, the totals of meters, and no names of pools, people or
        machines. <code>usher grant inspect</code> shows all of it. Nothing is sent to the vendor.
      </Text>
    </FormDialog>
  );
}
