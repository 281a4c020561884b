import { Select, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { notifications } from '@mantine/notifications';
import { api, body, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { useAccount } from '../auth/login';
import { useFieldErrors } from '../forms/useFieldErrors';
import { FormDialog } from '../ui/FormDialog';
import { KINDS } from './names';
import { FailureNote, useVerdict } from './useVerdict';

export function TestForm({ onClose }: { onClose: () => void }) {
  const form = useForm<Schemas['TestMail']>({ initialValues: { to: useAccount()?.email ?? '', kind: 'key' } });
  const verdict = useVerdict(
    (id: string) => body(api.GET('/api/v1/mails/{id}', { params: { path: { id } } })),
    ({ state, error }) => (state === 'queued' || state === 'sending' ? undefined : (error ?? null)),
    ({ to }) => {
      notifications.show({ message: `The server accepted the test for ${to}.` });
      onClose();
    },
  );
  const send = useSave({
    send: (body: Schemas['TestMail'], header) => api.POST('/api/v1/mail/test', { params: { header }, body }),
    onDone: ({ id }) => verdict.mutate(id),
  });
  const error = useFieldErrors(form, send.error, { to: {} });
  return (
    <FormDialog
      title="Test mail"
      submit="Send"
      busy={send.isPending || verdict.isPending}
      error={error ?? verdict.error}
      note={verdict.data ? <FailureNote title="The test failed" error={verdict.data} /> : undefined}
      onSubmit={() => {
        verdict.reset();
        send.mutate(form.values);
      }}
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
