import { TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useDraft } from '../drafts';

/** A form with a required reason, and its input. */
export function useReason(example: string, readers = 'The affected users see it.') {
  const form = useForm({
    initialValues: { reason: '' },
    validate: { reason: (text) => (text.trim() ? null : `Enter a reason. ${readers}`) },
  });
  useDraft(form);
  const input = (
    <TextInput
      label="Reason"
      description={readers}
      placeholder={example}
      maxLength={200}
      data-autofocus
      {...form.getInputProps('reason')}
    />
  );
  return { form, reason: form.values.reason.trim(), input };
}
