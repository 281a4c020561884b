// Moves the end of a license's updates, by a year unless another day is chosen.
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { addMonths, dateInputValue, dateText, endOfDay, today } from '../format/time';
import { UTC } from '../format/timeZone';
import { FormDialog } from '../ui/FormDialog';
import { LastDayInput } from './LastDayInput';
import { useFieldErrors } from './useFieldErrors';

export function ExtendUpdatesForm({ license, onClose }: { license: License; onClose: () => void }) {
  const { id, version, updates_until: until } = license;
  const from = [dateInputValue(until, UTC), today(UTC)].sort()[1] ?? '';
  const form = useForm({
    initialValues: { updates_until: addMonths(from, 12) },
    validate: { updates_until: (day) => (day ? null : 'Choose a day.') },
  });
  const save = useSave({
    send: ({ updates_until }: typeof form.values, header) =>
      api.PATCH('/api/v1/licenses/{id}', {
        params: { path: { id }, header },
        body: { updates_until: endOfDay(updates_until, UTC), if_version: version },
      }),
    successMessage: ({ updates_until }) => `The license has updates until ${dateText(updates_until ?? '', UTC)}.`,
    onDone: onClose,
  });
  const error = useFieldErrors(form, save.error, { updates_until: {} });
  return (
    <FormDialog
      title="Extend updates"
      submit="Save"
      busy={save.isPending}
      error={error}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      <LastDayInput
        label="Updates until"
        description={`Now ${until ? dateText(until, UTC) : 'forever'}. Builds released after this day are refused if they state their release date.`}
        zone={UTC}
        data-autofocus
        {...form.getInputProps('updates_until')}
      />
    </FormDialog>
  );
}
