import { Button, Group, TextInput } from '@mantine/core';
import { api } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { StripeSetsEnd } from '../billing/StripeSetsEnd';
import { useDraftValue } from '../drafts';
import { followsStripe } from '../format/billing';
import { addMonths, dateInputValue, dateText, endOfDay, today } from '../format/time';
import { FormDialog } from '../ui/FormDialog';
import { fieldErrors } from './fieldErrors';

export function ExtendForm({ license, onClose }: { license: License; onClose: () => void }) {
  const before = dateInputValue(license.expires_at);
  // The buttons add to the same start date, so that three times one month is three months.
  const [{ start, months }, setEnd] = useDraftValue({ start: before, months: 0 });
  const until = start && addMonths(start, months);
  const save = useSave({
    send: (date: string, header) =>
      api.POST('/api/v1/licenses/{id}/extend', {
        params: { path: { id: license.id }, header },
        body: { expires_at: date ? endOfDay(date) : null },
      }),
    successMessage: ({ expires_at }) =>
      expires_at ? `The license ends on ${dateText(expires_at)}.` : 'The license never ends.',
    onDone: onClose,
  });
  const extend = (count: number) => {
    setEnd(until < today() ? { start: today(), months: count } : { start, months: months + count });
  };
  const { at, all } = fieldErrors(save.error, ['expires_at']);
  return (
    <FormDialog
      title="Extend the license"
      submit="Save"
      busy={save.isPending}
      error={all ? null : save.error}
      // The stored end may have a time of day, which an unchanged date must not move.
      onSubmit={() => (until === before ? onClose() : save.mutate(until))}
      onClose={onClose}
    >
      {followsStripe(license) && <StripeSetsEnd />}
      <TextInput
        label="Last day"
        description="Leave empty for a license that never ends."
        type="date"
        value={until}
        error={at.expires_at && `Choose a date after the license's first day, ${dateText(license.starts_at)}.`}
        onChange={(event) => setEnd({ start: event.currentTarget.value, months: 0 })}
        data-autofocus
      />
      <Group gap="xs">
        <Button variant="default" size="compact-xs" onClick={() => extend(1)}>
          + 1 month
        </Button>
        <Button variant="default" size="compact-xs" onClick={() => extend(12)}>
          + 1 year
        </Button>
        <Button variant="default" size="compact-xs" onClick={() => setEnd({ start: '', months: 0 })}>
          Never ends
        </Button>
      </Group>
    </FormDialog>
  );
}
