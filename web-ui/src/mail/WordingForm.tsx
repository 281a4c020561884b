import { Button, Checkbox, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, body, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { useDraft } from '../drafts';
import { useFieldErrors } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';
import { FormDialog } from '../ui/FormDialog';
import { PlainText } from '../ui/PlainText';
import { KINDS } from './names';

export function WordingForm({ template, onClose }: { template: Schemas['MailTemplate']; onClose: () => void }) {
  const { kind, enabled, subject } = template;
  const form = useForm({ initialValues: { enabled, subject, body: template.body } });
  useDraft(form);
  const [typed] = useDebouncedValue(form.values, 300);
  const draft = { kind, subject: typed.subject, body: typed.body };
  const preview = useQuery({
    queryKey: ['mail', 'preview', draft],
    queryFn: () => body(api.POST('/api/v1/mail/render', { body: draft })),
    placeholderData: keepPreviousData,
  });
  const save = useSave({
    send: (change: Schemas['MailTemplateChange'], header) =>
      api.PATCH('/api/v1/mail/templates/{id}', { params: { path: { id: kind }, header }, body: change }),
    successMessage: () => 'The wording was saved.',
    onDone: onClose,
  });
  const error = useFieldErrors(form, save.error, { subject: {}, body: {} });
  return (
    <FormDialog
      title={KINDS[kind]}
      submit="Save"
      busy={save.isPending}
      error={error}
      onSubmit={() => save.mutate(form.values)}
      onClose={onClose}
      extra={
        template.edited && (
          <Button variant="default" mr="auto" onClick={() => save.mutate({ subject: null, body: null })}>
            Restore default
          </Button>
        )
      }
    >
      {!template.required && (
        <Checkbox label="Send this mail" {...form.getInputProps('enabled', { type: 'checkbox' })} />
      )}
      <TextInput label="Subject" data-autofocus {...form.getInputProps('subject')} />
      <Textarea
        label="Text"
        description={`You can use ${template.variables.map((name) => `{${name}}`).join(', ')}.`}
        rows={7}
        {...form.getInputProps('body')}
      />
      {preview.error && <Callout tone="warn">{preview.error.message}</Callout>}
      {preview.data && <PlainText title={`Preview: ${preview.data.subject}`}>{preview.data.text}</PlainText>}
    </FormDialog>
  );
}
