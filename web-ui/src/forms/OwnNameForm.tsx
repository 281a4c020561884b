import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import { useSave } from '../api/useSave';
import { refreshAccount } from '../auth/login';
import { useDraft } from '../drafts';
import { FormDialog } from '../ui/FormDialog';
import { useFieldErrors } from './useFieldErrors';

export function OwnNameForm({ name, onClose }: { name: string; onClose: () => void }) {
  const form = useForm({
    initialValues: { name },
    validate: { name: (name) => (name.trim() ? null : 'Enter a name.') },
  });
  useDraft(form);
  const save = useSave({
    send: ({ name }: typeof form.values, header) =>
      api.PATCH('/api/v1/me', { params: { header }, body: { name: name.trim() } }),
    successMessage: () => 'Your name was saved.',
    onDone: () => {
      void refreshAccount();
      onClose();
    },
  });
  const error = useFieldErrors(form, save.error, { name: {} });
  return (
    <FormDialog
      title="Edit your name"
      submit="Save"
      busy={save.isPending}
      error={error}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      <TextInput label="Name" autoComplete="name" maxLength={200} data-autofocus {...form.getInputProps('name')} />
    </FormDialog>
  );
}
