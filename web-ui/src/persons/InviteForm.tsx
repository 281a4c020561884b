// Invites one person, or many whose addresses were pasted.
import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useState } from 'react';
import { api, Problem, type Schemas } from '../api/client';
import { type Outcome, useBulk } from '../api/useBulk';
import { type Role, useAccount } from '../auth/login';
import { discardDraft, useDraft } from '../drafts';
import { addressesIn, nameOf } from '../format/addresses';
import { isMemberRole } from '../format/person';
import { quantity } from '../format/refusal';
import { AddressInput } from '../forms/AddressInput';
import { CustomerSelect } from '../forms/CustomerSelect';
import { RoleSelect } from '../forms/RoleSelect';
import { useFieldErrors } from '../forms/useFieldErrors';
import { Failures } from '../ui/Failures';
import { FormDialog } from '../ui/FormDialog';

type Invited = Schemas['PersonWithLink'];

interface Values {
  email: string;
  name: string;
  role: Role;
  customer: string;
}

export function InviteForm(props: { customer?: string; onClose: () => void; onInvited: (invited: Invited[]) => void }) {
  const own = useAccount()?.customer;
  const form = useForm<Values>({
    initialValues: {
      email: '',
      name: '',
      role: own || props.customer ? 'member' : 'auditor',
      customer: props.customer ?? '',
    },
    validate: {
      email: (value) => (addressesIn(value).length > 0 ? null : 'Enter the e-mail address that they sign in with.'),
      customer: (value, { role }) => (isMemberRole(role) && !own && !value ? 'Choose a customer.' : null),
    },
  });
  useDraft(form);
  const bulk = useBulk<string>();
  const [failed, setFailed] = useState<Outcome<string>[]>([]);
  const { email, role } = form.values;
  const addresses = addressesIn(email);
  const isMany = addresses.length > 1;
  const problem = !isMany && failed[0]?.error instanceof Problem ? failed[0].error : null;
  const error = useFieldErrors(form, problem, { email: {}, name: {}, role: {}, customer: {} });
  const submit = async ({ name, role, customer }: Values) => {
    const outcomes = await bulk.run(addresses, (address, header) => {
      const person = { email: address, name: (!isMany && name.trim()) || nameOf(address), role };
      const body = { ...person, customer: isMemberRole(role) && !own ? customer : undefined };
      return api.POST('/api/v1/people', { params: { header }, body });
    });
    const invited = outcomes.filter(({ error }) => !error).map(({ data }) => data as Invited);
    // An address that failed earlier may have been corrected or removed.
    const failed = outcomes.filter(({ item, error }) => error && addresses.includes(item));
    setFailed(failed);
    // Links that were created are shown even if others failed, however the dialog is closed.
    props.onInvited(invited);
    if (failed.length > 0) return;
    discardDraft();
    props.onClose();
  };
  return (
    <FormDialog
      title="Invite people"
      submit={isMany ? `Create ${quantity(addresses.length, 'invitation link')}` : 'Create invitation link'}
      busy={bulk.isRunning}
      error={error}
      note={
        isMany && failed.length > 0 ? (
          <Failures failed={failed} count={addresses.length} verb="were invited">
            <div>Close this dialog to see the links of the others.</div>
          </Failures>
        ) : undefined
      }
      onSubmit={form.onSubmit(submit)}
      onClose={props.onClose}
    >
      <AddressInput
        label="E-mail"
        description="They sign in with this address. Paste several to invite them together."
        data-autofocus
        {...form.getInputProps('email')}
      />
      {!isMany && (
        <TextInput label="Name" placeholder={addresses[0] && nameOf(addresses[0])} {...form.getInputProps('name')} />
      )}
      <RoleSelect
        isTeam={own !== undefined || props.customer !== undefined}
        value={role}
        onChange={(role) => form.setFieldValue('role', role)}
      />
      {isMemberRole(role) && !own && !props.customer && <CustomerSelect {...form.getInputProps('customer')} />}
    </FormDialog>
  );
}
