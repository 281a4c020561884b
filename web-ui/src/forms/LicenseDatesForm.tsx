// A license's late period and its end of updates.
import { NumberInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, body } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { DAY, dateInputValue, endOfDay, inUnits, toSeconds } from '../format/time';
import { UTC } from '../format/timeZone';
import { FormDialog } from '../ui/FormDialog';
import { LastDayInput } from './LastDayInput';
import { useConflict } from './useConflict';
import { useFieldErrors } from './useFieldErrors';

const toValues = ({ late_seconds, updates_until }: License) => ({
  late_days: inUnits(late_seconds, DAY),
  updates_until: dateInputValue(updates_until, UTC),
});

export const DATE_FIELDS = { late_seconds: { input: 'late_days' }, updates_until: {} };

export function DateInputs({
  form,
  daysOfPlan,
}: {
  form: { getInputProps: (name: 'late_days' | 'updates_until') => object };
  daysOfPlan?: number | null;
}) {
  return (
    <>
      <NumberInput
        label="Late period"
        description="After its end, the license works this much longer and is marked as overdue."
        placeholder="None"
        suffix=" days"
        min={0}
        allowNegative={false}
        {...form.getInputProps('late_days')}
      />
      <LastDayInput
        label="Updates until"
        description={`Builds released after this day are refused if they state their release date. Leave empty ${daysOfPlan ? `for the plan's ${daysOfPlan} days` : 'to allow all'}.`}
        zone={UTC}
        {...form.getInputProps('updates_until')}
      />
    </>
  );
}

export function LicenseDatesForm({ license, onClose }: { license: License; onClose: () => void }) {
  const form = useForm({ initialValues: toValues(license) });
  const { base = license, conflictNote } = useConflict({
    item: license,
    read: ({ id }) => body(api.GET('/api/v1/licenses/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const before = toValues(base);
  const save = useSave({
    send: ({ late_days, updates_until }: typeof form.values, header) =>
      api.PATCH('/api/v1/licenses/{id}', {
        params: { path: { id: base.id }, header },
        body: {
          late_seconds: toSeconds(late_days, DAY) ?? 0,
          // The stored date may have a time of day, which an unchanged date must not move.
          ...(updates_until !== before.updates_until && {
            updates_until: updates_until ? endOfDay(updates_until, UTC) : null,
          }),
          if_version: base.version,
        },
      }),
    successMessage: () => 'The license was saved.',
    onDone: onClose,
  });
  const error = useFieldErrors(form, save.error, DATE_FIELDS);
  return (
    <FormDialog
      title="Late period and updates"
      submit="Save"
      busy={save.isPending}
      error={error}
      note={conflictNote(save)}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      <DateInputs form={form} />
    </FormDialog>
  );
}
