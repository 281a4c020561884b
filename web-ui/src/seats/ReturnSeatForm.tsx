// Frees a borrowed seat with the code of its computer.
import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api } from '../api/client';
import { useSave } from '../api/useSave';
import { useFieldErrors } from '../forms/useFieldErrors';
import { FormDialog } from '../ui/FormDialog';

export function ReturnSeatForm({ onClose }: { onClose: () => void }) {
  const form = useForm({ initialValues: { return_code: '' } });
  const save = useSave({
    send: (body: typeof form.values) => api.POST('/api/v1/licenses/return', { body }),
    successMessage: () => 'The seat was returned.',
    onDone: onClose,
  });
  const error = useFieldErrors(form, save.error, { return_code: {} });
  return (
    <FormDialog
      title="Return a seat"
      submit="Return seat"
      busy={save.isPending}
      error={error}
      onSubmit={form.onSubmit((values) => save.mutate(values))}
      onClose={onClose}
    >
      <TextInput
        label="Return code"
        description={
          <>
            Get it from the application, or with <span className="mono">python -m usher_client borrow return</span>
          </>
        }
        placeholder="return_…"
        autoComplete="off"
        spellCheck={false}
        data-autofocus
        {...form.getInputProps('return_code')}
      />
    </FormDialog>
  );
}
