import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { api, body } from '../api/client';
import { type Customer, queries } from '../api/queries';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { Callout } from '../ui/Callout';
import { CustomerLink } from '../ui/CustomerName';
import { FormDialog } from '../ui/FormDialog';
import { useConflict } from './useConflict';
import { useFieldErrors } from './useFieldErrors';

const toValues = (customer?: Customer) => ({
  name: customer?.name ?? '',
  email: customer?.email ?? '',
  reference: customer?.reference ?? '',
});

export function CustomerForm(props: {
  customer?: Customer;
  onClose: () => void;
  onDone?: (customer: Customer) => void;
}) {
  const { customer } = props;
  const form = useForm({
    initialValues: toValues(customer),
    validate: { name: (value) => (value.trim() ? null : 'Enter a name.') },
  });
  const { base, conflictNote } = useConflict({
    item: customer,
    read: ({ id }) => body(api.GET('/api/v1/customers/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const save = useSave({
    send: ({ name, email, reference }: typeof form.values, header) => {
      const body = { name: name.trim(), email: email.trim() || null, reference: reference.trim() || null };
      return base
        ? api.PATCH('/api/v1/customers/{id}', {
            params: { path: { id: base.id }, header },
            body: { ...body, if_version: base.version },
          })
        : api.POST('/api/v1/customers', { params: { header }, body });
    },
    successMessage: ({ name }) => (customer ? `${name} was saved.` : `${name} was created.`),
    onDone: (saved) => (props.onDone ? props.onDone(saved) : props.onClose()),
  });
  const [address] = useDebouncedValue(form.values.email.trim().toLowerCase(), 200);
  const isNewAddress = address.includes('@') && address !== customer?.email?.toLowerCase();
  const other = useQuery({
    ...queries.customerByEmail(address),
    enabled: isNewAddress && !save.isPending && !save.isSuccess,
  }).data;
  const error = useFieldErrors(form, save.error, { name: {}, email: {}, reference: {} });
  return (
    <FormDialog
      title={customer ? `Edit ${customer.name}` : 'New customer'}
      submit={customer ? 'Save' : 'Create customer'}
      busy={save.isPending}
      error={error}
      note={conflictNote(save)}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={props.onClose}
    >
      <TextInput label="Name" placeholder="Example GmbH" data-autofocus {...form.getInputProps('name')} />
      <TextInput
        label="E-mail"
        description={
          customer?.email && form.values.email.trim() !== customer.email
            ? `Mails go to the new address. Its people keep their logins, the keys that ${customer.email} got stay valid, and Stripe keeps its own address.`
            : 'Contact address. Optional.'
        }
        type="email"
        {...form.getInputProps('email')}
      />
      {isNewAddress && other && (
        <Callout tone="warn" title="A customer already has this address">
          <div>
            If <CustomerLink {...other} /> is the same customer, use that one instead.
          </div>
        </Callout>
      )}
      <TextInput
        label="Reference"
        description="Your own unique id for this customer, such as a CRM number. Optional."
        placeholder="EXAMPLE-1"
        {...form.getInputProps('reference')}
      />
    </FormDialog>
  );
}
