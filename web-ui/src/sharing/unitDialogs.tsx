// What can be done with the units of a license: own amounts, additions, and the token for a scheduler.
import { NumberInput, Select, SimpleGrid, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import type { License } from '../api/queries';
import type { UnitLevel } from '../api/sharing';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { addMonths, endOfDay, today } from '../format/time';
import { LastDayInput } from '../forms/LastDayInput';
import { ChangeDialog } from '../preview/ChangeDialog';
import { CopyIcon } from '../ui/CopyIcon';
import { FormDialog } from '../ui/FormDialog';
import { useUnitSearch } from './useUnitSearch';

interface Props {
  license: License;
  units: UnitLevel[];
  onClose: () => void;
}

const COUNT = { allowDecimal: false, thousandSeparator: ',' };

export function OwnUnitsForm({ license, units, onClose }: Props) {
  // The amounts are keyed by position, not by name, because the form library reads a dot in a name as a path.
  const form = useForm({ initialValues: { amounts: units.map(({ own }) => own ?? ('' as const)) } });
  useDraft(form);
  const { shown, search } = useUnitSearch(units);
  const edited = units.flatMap(({ unit }, place) => {
    const amount = form.values.amounts[place];
    return amount === form.getInitialValues().amounts[place]
      ? []
      : [[unit, typeof amount === 'number' ? amount : null]];
  });
  return (
    <ChangeDialog
      title="Amounts of this license"
      license={license}
      kind="units"
      change={edited.length > 0 ? { own: Object.fromEntries(edited) } : undefined}
      form={form}
      fields={Object.fromEntries(units.map(({ unit }, place) => [`own.${unit}`, { input: `amounts.${place}` }]))}
      successMessage={() => 'The amounts were saved.'}
      onClose={onClose}
    >
      {search}
      <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
        {shown.map(({ unit, own, regular }) => (
          <NumberInput
            key={unit}
            label={unit}
            placeholder={own == null ? `The plan's ${regular.toLocaleString('en')}` : "The plan's amount"}
            {...COUNT}
            {...form.getInputProps(`amounts.${units.findIndex((each) => each.unit === unit)}`)}
          />
        ))}
      </SimpleGrid>
      <Text size="sm" c="dimmed">
        A smaller amount stops nobody, but nobody new gets in until enough is free.
      </Text>
    </ChangeDialog>
  );
}

/** Gives the license a unit that its plan lacks. An empty amount takes such a unit away. */
export function FurtherUnitForm({ license, units, onClose }: Props) {
  const form = useForm({
    initialValues: { name: '', amount: '' as number | '' },
    validate: { name: (name) => (name.trim() ? null : 'Enter a name.') },
  });
  useDraft(form);
  const name = form.values.name.trim().toLowerCase();
  const known = units.find(({ unit, only_here }) => only_here && unit === name);
  const { amount } = form.values;
  const unit = { amount: Number(amount), counting: known?.counting };
  return (
    <ChangeDialog
      title="A unit for this license alone"
      license={license}
      kind="units"
      change={amount === '' && known ? { remove_units: [name] } : { units: { [name]: unit } }}
      form={form}
      fields={{ units: { input: 'name' } }}
      successMessage={() => 'The units were saved.'}
      onClose={onClose}
    >
      <TextInput label="Name" description="One that the plan lacks" data-autofocus {...form.getInputProps('name')} />
      <NumberInput
        label="Amount"
        description={known && 'Leave it empty to take this unit away'}
        {...COUNT}
        {...form.getInputProps('amount')}
      />
    </ChangeDialog>
  );
}

export function AddUnitsForm({ license, units, onClose }: Props) {
  const form = useForm({
    initialValues: { unit: units[0]?.unit ?? '', count: '' as number | '', until: addMonths(today(), 1) },
    validate: {
      count: (count) => (Number(count) > 0 ? null : 'Enter a number above 0.'),
      until: (date) => (date ? null : 'Choose a date.'),
    },
  });
  useDraft(form);
  const { unit, count, until } = form.values;
  return (
    <ChangeDialog
      title="Add units until a date"
      submit="Add"
      license={license}
      kind="add_units"
      change={{ unit, count: Number(count), until: endOfDay(until) }}
      form={form}
      fields={{ unit: {}, count: {}, until: {} }}
      successMessage={() => 'The units were added.'}
      onClose={onClose}
    >
      <SimpleGrid cols={2} spacing="sm">
        <NumberInput label="How many" data-autofocus {...COUNT} {...form.getInputProps('count')} />
        <Select
          searchable
          limit={50}
          label="Unit"
          allowDeselect={false}
          data={units.map(({ unit }) => unit)}
          {...form.getInputProps('unit')}
        />
      </SimpleGrid>
      <LastDayInput description="Additions add up, and each ends automatically." {...form.getInputProps('until')} />
    </ChangeDialog>
  );
}

export function SchedulerToken({ license, unit = 'seats', onClose }: Omit<Props, 'units'> & { unit?: string }) {
  const show = useSave({
    send: (_: undefined, header) =>
      api.POST('/api/v1/licenses/{id}/free-token', { params: { path: { id: license.id }, header } }),
  });
  const token = show.data?.token;
  return (
    <FormDialog
      title="Token for a scheduler"
      submit={token ? 'Done' : 'Show the token'}
      busy={show.isPending}
      error={show.error}
      onSubmit={() => (token ? onClose() : show.mutate(undefined))}
      onClose={onClose}
    >
      <Text size="sm">
        With this token in <code>USHER_TOKEN</code>, <code>usher license free {unit}</code> prints how much is free, for
        Slurm or PBS. The token can do nothing else. A new license key ends it.
      </Text>
      {token && (
        <div className="secret">
          <span data-testid="secret">{token}</span> <CopyIcon value={token} what="token" />
        </div>
      )}
    </FormDialog>
  );
}
