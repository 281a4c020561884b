// A license's late period and its end of updates.
import { NumberInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { License } from '../api/queries';
import { useDraft } from '../drafts';
import { standingText } from '../format/license';
import { DAY, dateInputValue, endOfDay, inUnits, toSeconds } from '../format/time';
import { UTC } from '../format/timeZone';
import { ChangeDialog } from '../preview/ChangeDialog';
import { LastDayInput } from './LastDayInput';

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
  useDraft(form);
  const [{ late_days, updates_until }, initial] = [form.values, form.getInitialValues()];
  // Only edited values are sent. The stored date may have a time of day, which an unchanged date must not move.
  const change = {
    ...(late_days !== initial.late_days && { late_seconds: toSeconds(late_days, DAY) ?? 0 }),
    ...(updates_until !== initial.updates_until && { updates_until: endOfDay(updates_until, UTC) || null }),
  };
  return (
    <ChangeDialog
      title="Late period and updates"
      license={license}
      kind="update"
      change={Object.keys(change).length > 0 ? change : undefined}
      form={form}
      fields={DATE_FIELDS}
      successMessage={(after) => `The dates were saved. ${standingText(after)}`}
      onClose={onClose}
    >
      <DateInputs form={form} />
    </ChangeDialog>
  );
}
