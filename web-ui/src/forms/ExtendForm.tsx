// Changes the end of a license: by a year or a month, to a date, or to none.
import { Checkbox, Radio, Stack } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { License } from '../api/queries';
import { useIsSite } from '../api/sites';
import { useDraft } from '../drafts';
import { standingText } from '../format/license';
import { dateInputValue, dateText, endOfDay, today } from '../format/time';
import { ChangeDialog } from '../preview/ChangeDialog';
import { LastDayInput } from './LastDayInput';

export function ExtendForm({ license, onClose }: { license: License; onClose: () => void }) {
  const { fell_back } = license;
  // A pool cannot end after its grant, where most pools end already.
  const isSite = useIsSite();
  const before = dateInputValue(fell_back?.at ?? license.expires_at);

  const form = useForm({
    initialValues: { choice: before ? '1y' : 'date', date: before, new_period: false },
    validate: { date: (date, { choice }) => (date || (choice !== 'date' && !isSite) ? null : 'Choose a date.') },
  });
  useDraft(form);
  const { date, new_period } = form.values;
  const choice = isSite ? 'date' : form.values.choice;
  const end = { date: { expires_at: endOfDay(date) }, never: { expires_at: null } }[choice] ?? { by: choice };
  // The stored end may have a time of day, which an unchanged date must not move.
  const isSame = choice === 'date' && date === form.getInitialValues().date && !fell_back && !new_period;
  const from = fell_back || before < today() ? ' from today' : '';
  const tooEarly = `Choose a date after the license's first day, ${dateText(license.starts_at)}.`;
  return (
    <ChangeDialog
      title={license.trial ? 'End of all trials' : 'Extend the license'}
      license={license}
      kind="extend"
      change={isSame ? undefined : { ...end, new_period }}
      form={form}
      fields={choice === 'date' ? { expires_at: { input: 'date', message: tooEarly } } : {}}
      successMessage={standingText}
      onClose={onClose}
    >
      {!isSite && (
        <Radio.Group label="Extend" {...form.getInputProps('choice')}>
          <Stack gap={6} mt={6}>
            {before && <Radio value="1y" label={`By a year${from}`} data-autofocus />}
            {before && <Radio value="1mo" label={`By a month${from}`} />}
            <Radio value="date" label="Until a date" data-autofocus />
            <Radio value="never" label="Without an end" />
          </Stack>
        </Radio.Group>
      )}
      {choice === 'date' && (
        <LastDayInput
          description={isSite ? 'At most the last day of the grant.' : ''}
          {...form.getInputProps('date')}
        />
      )}
      {license.meters && !isSite && (
        <Checkbox
          label="Begin a new period of the meters now"
          description="The allowances are full again. This cannot be undone."
          {...form.getInputProps('new_period', { type: 'checkbox' })}
        />
      )}
    </ChangeDialog>
  );
}
