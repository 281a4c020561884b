import { NativeSelect, NumberInput, SimpleGrid } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../api/client';
import { type Customer, queries } from '../api/queries';
import { useIsSite } from '../api/sites';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { countsComputers, seatNumber } from '../format/seats';
import { DAY, endOfDay, toSeconds } from '../format/time';
import { UTC } from '../format/timeZone';
import { FormDialog } from '../ui/FormDialog';
import { CustomerSelect } from './CustomerSelect';
import { Disclosure } from './Disclosure';
import { LastDayInput } from './LastDayInput';
import { DATE_FIELDS, DateInputs } from './LicenseDatesForm';
import { PlanSelect } from './PlanSelect';
import { SeatsInput } from './SeatsInput';
import { useFieldErrors } from './useFieldErrors';

type Created = Schemas['LicenseWithKey'];

export function NewLicenseForm(props: {
  customer?: Customer;
  onClose: () => void;
  onDone: (license: Created) => void;
}) {
  const plans = useQuery(queries.allPlans);
  const isSite = useIsSite();
  const form = useForm({
    initialValues: {
      customer: props.customer?.id ?? '',
      plan: '',
      seats: '' as number | '',
      until: '',
      term_days: '' as number | '',
      term_from: 'start' as Schemas['TermFrom'],
      late_days: '' as number | '',
      updates_until: '',
    },
    validate: {
      customer: (value) => (value ? null : 'Choose a customer.'),
      plan: (value) => (value ? null : 'Choose a plan.'),
      until: (date, { term_days }) => (date && term_days !== '' ? 'Set a last day or a term, not both.' : null),
    },
  });
  useDraft(form);
  const save = useSave({
    send: (
      { customer, plan, seats, until, term_days, term_from, late_days, updates_until }: typeof form.values,
      header,
    ) =>
      api.POST('/api/v1/licenses', {
        params: { header },
        body: {
          customer,
          plan,
          seats: seats === '' ? null : seats,
          expires_at: until ? endOfDay(until) : null,
          ...(term_days !== '' && { term_seconds: toSeconds(term_days, DAY), term_from }),
          late_seconds: toSeconds(late_days, DAY),
          updates_until: updates_until ? endOfDay(updates_until, UTC) : undefined,
        },
      }),
    onDone: (license) => {
      props.onClose();
      props.onDone(license);
    },
  });
  const error = useFieldErrors(form, save.error, {
    customer: {},
    plan: {},
    seats: {},
    expires_at: { input: 'until', message: 'Choose a date in the future.' },
    term_seconds: { input: 'term_days' },
    term_from: {},
    ...DATE_FIELDS,
  });
  const [isAsked, setAsked] = useState(false);
  const { term_days, late_days, updates_until } = form.values;
  const showsDates = isAsked || [term_days, late_days, updates_until].some((value) => value !== '');
  const plan = plans.data?.items.find(({ id }) => id === form.values.plan);
  return (
    <FormDialog
      title="New license"
      submit="Create license"
      busy={save.isPending}
      error={error ?? plans.error}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={props.onClose}
    >
      <CustomerSelect disabled={Boolean(props.customer)} {...form.getInputProps('customer')} />
      <PlanSelect {...form.getInputProps('plan')} />
      <SeatsInput
        label={plan && countsComputers(plan) ? 'Computers' : 'Seats'}
        description={
          isSite
            ? 'Leave empty to get the granted seats that the other pools leave.'
            : `Leave empty to use the plan's number${plan ? ` (${seatNumber(plan.seats)})` : ''}.`
        }
        fallback={plan?.seats}
        {...form.getInputProps('seats')}
      />
      <LastDayInput description="Leave empty for a license that never ends." {...form.getInputProps('until')} />
      <Disclosure isOpen={showsDates} onChange={setAsked}>
        Term, late period and updates
      </Disclosure>
      {showsDates && (
        <>
          <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
            <NumberInput
              label="Term"
              description="Instead of a last day"
              placeholder="None"
              suffix=" days"
              min={0}
              {...form.getInputProps('term_days')}
            />
            <NativeSelect
              label="Counted from"
              description="When the term starts"
              data={[
                { value: 'start', label: 'today' },
                { value: 'first_use', label: 'the first use' },
              ]}
              {...form.getInputProps('term_from')}
            />
          </SimpleGrid>
          <DateInputs form={form} daysOfPlan={plan?.updates_days} />
        </>
      )}
    </FormDialog>
  );
}
