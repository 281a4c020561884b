import { Select, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { useAccount } from '../auth/login';
import { useFieldErrors } from '../forms/useFieldErrors';
import { FormDialog } from '../ui/FormDialog';
import { KINDS } from './names';

export function TestForm({ onClose }: { onClose: () => void }) {
  const form = useForm<Schemas['TestMail']>({ initialValues: { to: useAccount()?.email ?? '', kind: 'key' } });
  const send = useSave({
    send: (body: Schemas['TestMail'], header) => api.POST('/api/v1/mail/test', { params: { header }, body }),
    successMessage: () => 'The test is queued. The outbox shows the result.',
    onDone: onClose,
  });
  const error = useFieldErrors(form, send.error, { to: {} });
  return (
    <FormDialog
      title="Test mail"
      submit="Send"
      busy={send.isPending}
      error={error}
      onSubmit={() => send.mutate(form.values)}
      onClose={onClose}
    >
      <TextInput label="Recipient" type="email" data-autofocus {...form.getInputProps('to')} />
      <Select
        label="Kind"
        description="It is filled with example data."
        allowDeselect={false}
        data={Object.entries(KINDS).map(([value, label]) => ({ value, label }))}
        {...form.getInputProps('kind')}
      />
    </FormDialog>
  );
}
