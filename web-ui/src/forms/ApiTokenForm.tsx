import { Select, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { ENDS, type Ends, isCustomerScope, SCOPES, type Scope, tokenEnd } from '../format/apiToken';
import { UTC } from '../format/timeZone';
import { FormDialog } from '../ui/FormDialog';
import { CustomerSelect } from './CustomerSelect';
import { LastDayInput } from './LastDayInput';
import { useFieldErrors } from './useFieldErrors';

interface Values {
  name: string;
  scope: Scope | null;
  customer: string;
  shop: string;
  ends: Ends;
  day: string;
}

export function ApiTokenForm(props: { onClose: () => void; onDone: (token: Schemas['TokenWithSecret']) => void }) {
  const form = useForm<Values>({
    // No default scope: it must be chosen on purpose.
    initialValues: { name: '', scope: null, customer: '', shop: '', ends: '365', day: '' },
    validate: {
      name: (value) => (value.trim() ? null : 'Enter who or what uses it.'),
      scope: (value) => (value ? null : 'Choose a scope.'),
      customer: (value, { scope }) => (isCustomerScope(scope) && !value ? 'Choose a customer.' : null),
      day: (value, { ends }) => (ends === 'day' && !value ? 'Choose the last day.' : null),
    },
  });
  useDraft(form);
  const { scope, ends } = form.values;
  const save = useSave({
    send: ({ name, scope, customer, shop, ends, day }: Values & { scope: Scope }, header) =>
      api.POST('/api/v1/tokens', {
        params: { header },
        body: {
          name,
          scope,
          expires_at: tokenEnd(ends, day),
          customer: isCustomerScope(scope) ? customer : undefined,
          shop: scope === 'sales' ? shop.trim() || undefined : undefined,
        },
      }),
    onDone: (token) => {
      props.onClose();
      props.onDone(token);
    },
  });
  const error = useFieldErrors(form, save.error, {
    name: {},
    scope: {},
    customer: {},
    shop: {},
    expires_at: { input: 'day', message: 'Choose a date in the future.' },
  });
  return (
    <FormDialog
      title="New API token"
      submit="Create token"
      busy={save.isPending}
      error={error}
      onSubmit={form.onSubmit(({ scope, ...values }) => {
        if (scope) save.mutate({ scope, ...values });
      })}
      onClose={props.onClose}
    >
      <TextInput
        label="Name"
        description="Who or what uses it"
        placeholder="Billing sync"
        data-autofocus
        {...form.getInputProps('name')}
      />
      <Select
        label="Scope"
        description={scope ? SCOPES[scope] : 'Choose the smallest scope that is enough.'}
        placeholder="Choose one"
        allowDeselect={false}
        data={Object.keys(SCOPES)}
        renderOption={({ option }) => (
          <div>
            {option.label}
            <div className="dim small">{SCOPES[option.value as Scope]}</div>
          </div>
        )}
        {...form.getInputProps('scope')}
      />
      {isCustomerScope(scope) && <CustomerSelect {...form.getInputProps('customer')} />}
      {scope === 'sales' && <TextInput label="Shop" placeholder="paddle" {...form.getInputProps('shop')} />}
      <Select label="Expires" allowDeselect={false} data={ENDS} {...form.getInputProps('ends')} />
      {ends === 'day' && <LastDayInput zone={UTC} {...form.getInputProps('day')} />}
    </FormDialog>
  );
}
