// The units of a plan, such as cores, and the counted features that cost some of them.
import { Button, CloseButton, Group, Input, NumberInput, Select, Stack, TextInput } from '@mantine/core';
import type { UseFormReturnType } from '@mantine/form';
import { useNameSearch } from '../../sharing/useUnitSearch';
import type { Values } from './values';

const NUMBER = { allowDecimal: false, thousandSeparator: ',', w: 130 };

const COUNTING = [
  { value: 'sum', label: 'All sessions add up' },
  { value: 'largest', label: "A holder's largest counts" },
];

const UNNAMED = [
  { value: 'refuse', label: 'Is refused' },
  { value: 'seat', label: 'Takes only a seat' },
  { value: 'charge', label: 'Takes a default use' },
];

// biome-ignore-start lint/suspicious/noArrayIndexKey: a row that is being named has nothing but its place

export function UnitSettings({ form, isNew }: { form: UseFormReturnType<Values>; isNew: boolean }) {
  const { units, counted_features, unnamed } = form.values;
  const names = [...new Set(units.map(({ name }) => name.trim()).filter(Boolean))];
  const addUnit = () => {
    // Default to strict, or a job that crashes would keep its units for the whole offline grace.
    if (isNew && units.length === 0) form.setFieldValue('offline', 'strict');
    // A job of a strict plan loses its units if an outage lasts longer than the ttl minus the heartbeat interval. A
    // shorter interval tolerates longer outages.
    if (isNew && units.length === 0 && !form.isDirty('heartbeat_seconds') && !form.isDirty('ttl_seconds'))
      form.setFieldValue('heartbeat_seconds', 60);
    form.insertListItem('units', { name: '', amount: '', counting: 'sum' });
  };
  const addFeature = () => form.insertListItem('counted_features', { name: '', cost: '', unit: names[0] ?? '' });
  const { errors } = form;
  const ofUnits = useNameSearch(units.map(({ name }) => name));
  const ofFeatures = useNameSearch(counted_features.map(({ name }) => name));
  const hasError = (row: string) => Object.keys(errors).some((input) => input.startsWith(row));
  return (
    <Input.Wrapper
      label="Units"
      labelElement="div"
      description="What requests count besides seats, such as cores or points"
      error={errors.units ?? errors.counted_features}
    >
      <Stack gap="xs" my={6}>
        {ofUnits.search}
        {units.map(
          (_, place) =>
            (ofUnits.shown.has(place) || hasError(`units.${place}.`)) && (
              <Group key={place} gap="xs" align="start" onFocus={() => ofUnits.keep(place)}>
                <TextInput
                  aria-label={`Name of unit ${place + 1}`}
                  placeholder="cores"
                  flex="1 1 6rem"
                  {...form.getInputProps(`units.${place}.name`)}
                />
                <NumberInput
                  aria-label={`Amount of unit ${place + 1}`}
                  placeholder="Amount"
                  {...NUMBER}
                  {...form.getInputProps(`units.${place}.amount`)}
                />
                <Select
                  aria-label={`Counting of unit ${place + 1}`}
                  allowDeselect={false}
                  data={COUNTING}
                  {...form.getInputProps(`units.${place}.counting`)}
                />
                <CloseButton
                  mt={4}
                  aria-label={`Remove unit ${place + 1}`}
                  onClick={() => form.removeListItem('units', place)}
                />
              </Group>
            ),
        )}
        {ofFeatures.search}
        {counted_features.map(
          (_, place) =>
            (ofFeatures.shown.has(place) || hasError(`counted_features.${place}.`)) && (
              <Group key={place} gap="xs" align="start" onFocus={() => ofFeatures.keep(place)}>
                <TextInput
                  aria-label={`Name of feature ${place + 1}`}
                  placeholder="solver"
                  flex="1 1 6rem"
                  {...form.getInputProps(`counted_features.${place}.name`)}
                />
                <NumberInput
                  aria-label={`Cost of feature ${place + 1}`}
                  placeholder="Cost"
                  prefix="costs "
                  {...NUMBER}
                  {...form.getInputProps(`counted_features.${place}.cost`)}
                />
                <Select
                  aria-label={`Unit of feature ${place + 1}`}
                  allowDeselect={false}
                  data={names}
                  searchable={Boolean(ofUnits.search)}
                  limit={50}
                  {...form.getInputProps(`counted_features.${place}.unit`)}
                />
                <CloseButton
                  mt={4}
                  aria-label={`Remove feature ${place + 1}`}
                  onClick={() => form.removeListItem('counted_features', place)}
                />
              </Group>
            ),
        )}
        <Group gap="xs">
          <Button variant="default" size="compact-sm" onClick={addUnit}>
            Add a unit
          </Button>
          {names.length > 0 && (
            <Button variant="default" size="compact-sm" onClick={addFeature}>
              Add a counted feature
            </Button>
          )}
        </Group>
        {units.length > 0 && (
          <Group gap="xs" align="start" grow>
            <Select
              label="A request that names no units"
              allowDeselect={false}
              data={UNNAMED}
              {...form.getInputProps('unnamed')}
            />
            {unnamed === 'charge' && (
              <TextInput
                label="Default use"
                placeholder={`${names[0] ?? 'cores'}=1`}
                {...form.getInputProps('default_use')}
              />
            )}
          </Group>
        )}
      </Stack>
    </Input.Wrapper>
  );
}

// biome-ignore-end lint/suspicious/noArrayIndexKey: see above
