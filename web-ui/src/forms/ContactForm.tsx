// The name and the contact address of a customer, as its admins edit them.
import { Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { Link } from '@tanstack/react-router';
import { api } from '../api/client';
import type { Customer } from '../api/queries';
import { useAccount } from '../auth/login';
import { SaveDialog } from '../ui/SaveDialog';

/** `replaces` is the person who has left, if the address is theirs. */
export function ContactForm(props: { customer: Customer; replaces?: string; onClose: () => void }) {
  const { customer, replaces, onClose } = props;
  const account = useAccount();
  const isTeam = account?.customer !== undefined;
  const own = (isTeam && account?.email) || '';
  const form = useForm({
    initialValues: { name: customer.name, email: replaces ? own : (customer.email ?? own) },
    validate: { name: (value) => (value.trim() ? null : 'Enter a name.') },
  });
  return (
    <SaveDialog
      title={replaces ? 'Choose a new contact address' : 'Edit company'}
      submit="Save"
      dismiss={replaces && 'Keep the old address'}
      form={form}
      fields={{ name: {}, email: {} }}
      send={({ name, email }, header) =>
        api.PUT('/api/v1/customers/{id}/contact', {
          params: { path: { id: customer.id }, header },
          body: { name: name.trim(), email: email.trim(), if_version: customer.version },
        })
      }
      successMessage={() => 'The name and the address were saved.'}
      onClose={onClose}
    >
      {replaces && (
        <Text size="sm">
          {replaces} has no access any more, but keys and notices still go to {customer.email}.
        </Text>
      )}
      <TextInput label="Company" data-autofocus={!replaces || undefined} {...form.getInputProps('name')} />
      <TextInput
        label="Contact address"
        description="Keys and receipts go here. Notices about payments and ends also go to the team's admins."
        type="email"
        data-autofocus={replaces ? true : undefined}
        {...form.getInputProps('email')}
      />
      {form.errors.email && form.values.email.trim() === own && (
        <Text size="sm">
          <Link to="/confirm-email" search={{ return_to: '/portal/team?dialog=company' }}>
            Confirm your address
          </Link>
          , and then save again.
        </Text>
      )}
      {isTeam && (
        <Text size="sm" c="dimmed">
          Invoices have their own name and address. Change them under Billing, with Card and address.
        </Text>
      )}
    </SaveDialog>
  );
}
