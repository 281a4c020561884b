import { NativeSelect, NumberInput, SimpleGrid, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import type { Batch } from '../../api/batches';
import { api, type Schemas } from '../../api/client';
import { useDraft } from '../../drafts';
import { CustomerSelect } from '../../forms/CustomerSelect';
import { PlanSelect } from '../../forms/PlanSelect';
import { SaveDialog } from '../../ui/SaveDialog';

const REDEEMABLE = [
  { value: '', label: 'if it is for 1 seat or up to 5 computers' },
  { value: 'true', label: 'yes, by the first holder who asks' },
  { value: 'false', label: 'no' },
];

export function BatchForm({ onClose, onDone }: { onClose: () => void; onDone: (batch: Batch) => void }) {
  const form = useForm({
    initialValues: {
      name: '',
      customer: '',
      plan: '',
      count: 100 as number | '',
      seats: '' as number | '',
      days: '' as number | '',
      counted_from: 'first_use' as Schemas['TermFrom'],
      redeemable: '',
    },
    validate: {
      name: (value) => (value.trim() ? null : 'Enter a name.'),
      customer: (value) => (value ? null : 'Choose a customer.'),
      plan: (value) => (value ? null : 'Choose a plan.'),
    },
  });
  useDraft(form);
  const fields = { name: {}, customer: {}, plan: {}, count: {}, seats: {}, term_seconds: { input: 'days' } };
  const number = (name: 'count' | 'seats' | 'days', label: string, placeholder?: string) => (
    <NumberInput label={label} placeholder={placeholder} allowDecimal={false} {...form.getInputProps(name)} />
  );
  return (
    <SaveDialog
      title="New batch"
      submit="Create batch"
      form={form}
      fields={fields}
      send={({ name, count, seats, days, redeemable, ...values }, header) =>
        api.POST('/api/v1/batches', {
          params: { header },
          body: {
            ...values,
            name: name.trim().toLowerCase().replace(/\s+/g, '-'),
            count: Number(count),
            seats: seats === '' ? null : seats,
            term_seconds: days === '' ? null : days * 86_400,
            redeemable: redeemable ? redeemable === 'true' : null,
          },
        })
      }
      onDone={(batch) => {
        onClose();
        onDone(batch);
      }}
      onClose={onClose}
    >
      <TextInput label="Name" placeholder="spring-bundle" data-autofocus {...form.getInputProps('name')} />
      <CustomerSelect {...form.getInputProps('customer')} />
      <PlanSelect {...form.getInputProps('plan')} />
      <SimpleGrid cols={{ base: 1, xs: 3 }} spacing="sm">
        {number('count', 'Keys')}
        {number('seats', 'Seats or computers', 'As in the plan')}
        {number('days', 'Term in days', 'Forever')}
      </SimpleGrid>
      <NativeSelect
        label="Term and updates count from"
        data={[
          { value: 'first_use', label: "each key's first use" },
          { value: 'start', label: 'today' },
        ]}
        {...form.getInputProps('counted_from')}
      />
      <NativeSelect
        label="A key can be redeemed"
        description="Redeeming moves the license to its buyer's account. With a team's key, any employee could take it."
        data={REDEEMABLE}
        {...form.getInputProps('redeemable')}
      />
    </SaveDialog>
  );
}
