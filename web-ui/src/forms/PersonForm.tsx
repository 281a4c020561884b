// Edits a person.
import { Checkbox, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, body, type Schemas } from '../api/client';
import type { Person } from '../api/queries';
import { type Role, useAccount } from '../auth/login';
import { useDraft } from '../drafts';
import { isMemberRole } from '../format/person';
import { StoppingTokens, useStoppingTokens } from '../persons/StoppingTokens';
import { SaveDialog } from '../ui/SaveDialog';
import { CustomerSelect } from './CustomerSelect';
import { RoleSelect } from './RoleSelect';
import { useConflict } from './useConflict';

interface Values {
  email: string;
  name: string;
  role: Role;
  customer: string;
  resetAccess: boolean;
}

const RESET =
  'Removes their password, two-factor, provider accounts and logins, and revokes the tokens that they created. You get a new link for them.';

const toValues = ({ email, name, role, customer }: Person): Values => ({
  email,
  name,
  role,
  customer: customer ?? '',
  resetAccess: false,
});

export function PersonForm(props: {
  person: Person;
  onClose: () => void;
  /** Shows the new link, if the change made one. */
  onLink: (person: Schemas['PersonWithLink']) => void;
}) {
  const { person, onClose, onLink } = props;
  const own = useAccount()?.customer;
  const form = useForm<Values>({
    initialValues: toValues(person),
    validate: {
      email: (value) => (/^\S+@\S+$/.test(value.trim()) ? null : 'Enter the e-mail address that they sign in with.'),
      name: (value) => (value.trim() ? null : 'Enter a name.'),
      customer: (value, { role }) => (isMemberRole(role) && !value ? 'Choose a customer.' : null),
    },
  });
  const { base = person, conflictNote } = useConflict({
    item: person,
    read: ({ id }) => body(api.GET('/api/v1/people/{id}', { params: { path: { id } } })),
    toValues,
    form,
  });
  useDraft(form);
  const { email, role, customer, resetAccess } = form.values;
  const isMove = (isMemberRole(role) ? customer : '') !== (base.customer ?? '');
  const isUsed = base.has_password || base.identity_providers.length > 0;
  const isReaddressed = isUsed && email.trim() !== base.email;
  const stopping = useStoppingTokens(base, resetAccess || role !== base.role, resetAccess ? undefined : role);
  return (
    <SaveDialog
      title={`Edit ${person.name}`}
      submit="Save"
      waits={stopping.isLoading}
      note={conflictNote}
      form={form}
      fields={{ email: {}, name: {}, role: {}, customer: {} }}
      send={({ email, name, role, customer, resetAccess }, header) => {
        // Team admins cannot move a person to another customer.
        const moved = isMemberRole(role) && !own && customer !== base.customer ? customer : undefined;
        return api.PATCH('/api/v1/people/{id}', {
          params: { path: { id: base.id }, header },
          body: {
            email: email.trim(),
            name: name.trim(),
            role,
            customer: moved,
            reset_access: resetAccess,
            if_version: base.version,
          },
        });
      }}
      successMessage={({ name }) => `${name} was saved.`}
      onDone={({ link, mailed, ...saved }) => {
        onClose();
        if (link) onLink({ ...saved, link, mailed: mailed === true });
      }}
      onClose={onClose}
    >
      <TextInput
        label="E-mail"
        description="They sign in with this address."
        type="email"
        data-autofocus
        {...form.getInputProps('email')}
      />
      <TextInput label="Name" {...form.getInputProps('name')} />
      <RoleSelect
        isTeam={own !== undefined}
        value={role}
        error={form.errors.role}
        onChange={(role) => form.setFieldValue('role', role)}
      />
      {isMemberRole(role) && !own && <CustomerSelect {...form.getInputProps('customer')} />}
      <Checkbox
        label="Reset access"
        description={`${isMove ? 'A move always does this. ' : ''}${isReaddressed && !isMove ? 'Choose this if the old address was another person’s. ' : ''}${RESET}`}
        checked={isMove || resetAccess}
        disabled={isMove}
        onChange={(event) => form.setFieldValue('resetAccess', event.currentTarget.checked)}
      />
      <StoppingTokens {...stopping} />
    </SaveDialog>
  );
}
