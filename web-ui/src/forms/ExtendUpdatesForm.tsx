// Moves the end of a license's updates, by a year unless another day is chosen.
import { useForm } from '@mantine/form';
import type { License } from '../api/queries';
import { addMonths, dateInputValue, dateText, endOfDay, today } from '../format/time';
import { UTC } from '../format/timeZone';
import { ChangeDialog } from '../preview/ChangeDialog';
import { LastDayInput } from './LastDayInput';

export function ExtendUpdatesForm({ license, onClose }: { license: License; onClose: () => void }) {
  const from = [dateInputValue(license.updates_until, UTC), today(UTC)].sort()[1] ?? '';
  const form = useForm({
    initialValues: { updates_until: addMonths(from, 12) },
    validate: { updates_until: (day) => (day ? null : 'Choose a day.') },
  });
  return (
    <ChangeDialog
      title="Extend updates"
      license={license}
      kind="update"
      change={{ updates_until: endOfDay(form.values.updates_until, UTC) }}
      form={form}
      fields={{ updates_until: {} }}
      successMessage={({ updates_until }) => `The license has updates until ${dateText(updates_until ?? '', UTC)}.`}
      onClose={onClose}
    >
      <LastDayInput
        label="Updates until"
        zone={UTC}
        description="Builds released after this day are refused if they state their release date."
        data-autofocus
        {...form.getInputProps('updates_until')}
      />
    </ChangeDialog>
  );
}
