// Extra seats until a date.
import { NumberInput, Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, body } from '../api/client';
import type { License } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { seatCount, seatNoun } from '../format/seats';
import { addMonths, dateInputValue, endOfDay, today } from '../format/time';
import { FormDialog } from '../ui/FormDialog';
import { LastDayInput } from './LastDayInput';
import { useConflict } from './useConflict';
import { useFieldErrors } from './useFieldErrors';

const SEATS = 'Enter a number from 1 to 10,000,000.';
const DATE = 'Choose today or a later date.';

const toValues = ({ seats: { extra } }: License) => ({
  seats: (extra?.seats ?? '') as number | '',
  until: extra ? dateInputValue(extra.until) : addMonths(today(), 1),
});

export function ExtraSeatsForm({ license, onClose }: { license: License; onClose: () => void }) {
  const noun = seatNoun(license);
  const form = useForm({
    initialValues: toValues(license),
    validate: { seats: (seats) => (Number(seats) > 0 ? null : SEATS), until: (date) => (date ? null : DATE) },
  });
  const { base = license, conflictNote } = useConflict({
    item: license,
    read: ({ id }) => body(api.GET('/api/v1/licenses/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const save = useSave({
    send: ({ seats, until }: typeof form.values, header) =>
      api.POST('/api/v1/licenses/{id}/extra-seats', {
        params: { path: { id: base.id }, header },
        body: { seats: Number(seats), until: endOfDay(until), if_version: base.version },
      }),
    successMessage: () => `The extra ${noun}s were saved.`,
    onDone: onClose,
  });
  const error = useFieldErrors(form, save.error, { seats: { message: SEATS }, until: { message: DATE } });
  const { limit, overage, extra } = base.seats;
  const regular = seatCount(limit - overage - (extra?.seats ?? 0), noun);
  return (
    <FormDialog
      title={`Extra ${noun}s until a date`}
      submit="Save"
      busy={save.isPending}
      error={error}
      note={conflictNote(save)}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      <NumberInput
        label={`Extra ${noun}s`}
        description={`In addition to the license's ${regular}.`}
        min={1}
        allowDecimal={false}
        allowNegative={false}
        data-autofocus
        {...form.getInputProps('seats')}
      />
      <LastDayInput {...form.getInputProps('until')} />
      <Text size="sm" c="dimmed">
        After this day the license has {regular} again. Nobody is stopped then, but nobody new gets in until a seat is
        free.
      </Text>
    </FormDialog>
  );
}
