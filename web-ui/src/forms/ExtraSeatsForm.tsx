// Extra seats until a date.
import { NumberInput, Text } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { License } from '../api/queries';
import { useDraft } from '../drafts';
import { seatCount, seatNoun } from '../format/seats';
import { addMonths, dateInputValue, dateText, endOfDay, today } from '../format/time';
import { ChangeDialog } from '../preview/ChangeDialog';
import { LastDayInput } from './LastDayInput';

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
  useDraft(form);
  return (
    <ChangeDialog
      title={`Extra ${noun}s until a date`}
      license={license}
      kind="extra_seats"
      change={{ seats: Number(form.values.seats), until: endOfDay(form.values.until) }}
      form={form}
      fields={{ seats: { message: SEATS }, until: { message: DATE } }}
      successMessage={({ seats: { extra } }) =>
        extra ? `The license has ${seatCount(extra.seats, `extra ${noun}`)} until ${dateText(extra.until)}.` : ''
      }
      onClose={onClose}
    >
      <NumberInput
        label={`Extra ${noun}s`}
        description={`In addition to the license's regular ${noun}s.`}
        min={1}
        allowDecimal={false}
        data-autofocus
        {...form.getInputProps('seats')}
      />
      <LastDayInput {...form.getInputProps('until')} />
      <Text size="sm" c="dimmed">
        {noun === 'computer'
          ? 'After this day, the customer has 14 days to deactivate computers over the limit. Then the newest stop.'
          : 'After this day nobody is stopped, but nobody new gets in until a seat is free.'}
      </Text>
    </ChangeDialog>
  );
}
