import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import { refreshAccount } from '../auth/login';
import { useDraft } from '../drafts';
import { SaveDialog } from '../ui/SaveDialog';

export function OwnNameForm({ name, onClose }: { name: string; onClose: () => void }) {
  const form = useForm({
    initialValues: { name },
    validate: { name: (name) => (name.trim() ? null : 'Enter a name.') },
  });
  useDraft(form);
  return (
    <SaveDialog
      title="Edit your name"
      submit="Save"
      form={form}
      fields={{ name: {} }}
      send={({ name }, header) => api.PATCH('/api/v1/me', { params: { header }, body: { name: name.trim() } })}
      successMessage={() => 'Your name was saved.'}
      onDone={() => {
        void refreshAccount();
        onClose();
      }}
      onClose={onClose}
    >
      <TextInput label="Name" autoComplete="name" maxLength={200} data-autofocus {...form.getInputProps('name')} />
    </SaveDialog>
  );
}
