import { Button, NumberInput, PasswordInput, Select, SimpleGrid, Textarea, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { api, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { useFieldErrors } from '../forms/useFieldErrors';
import { FormDialog } from '../ui/FormDialog';
import { MailLinks } from './MailLinks';

const MODES = [
  { value: 'starttls', label: 'STARTTLS' },
  { value: 'tls', label: 'TLS' },
  { value: 'none', label: 'None (loopback only)' },
];
const PORTS = { starttls: '587', tls: '465', none: '25' };

/** Keeps no draft, because it contains a password. */
export function SmtpForm({ settings, onClose }: { settings: Schemas['MailSettings']; onClose: () => void }) {
  const { smtp } = settings;
  const form = useForm({
    initialValues: {
      host: smtp?.host ?? '',
      port: (smtp?.port ?? '') as number | string,
      tls: smtp?.tls ?? 'starttls',
      username: smtp?.username ?? '',
      password: '',
      from: smtp?.from ?? '',
      reply_to: smtp?.reply_to ?? '',
      public_url: smtp?.public_url ?? '',
      ca_certificate: smtp?.ca_certificate ?? '',
    },
  });
  const save = useSave({
    send: ({ host, from, ...optional }: typeof form.values, header) => {
      const given = Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== ''));
      return api.PUT('/api/v1/mail/settings', { params: { header }, body: { ...given, host, from } });
    },
    successMessage: () => 'Saved. Send a test mail to check the settings.',
    onDone: onClose,
  });
  const remove = useSave({
    send: (_: undefined, header) => api.DELETE('/api/v1/mail/settings', { params: { header } }),
    successMessage: () => 'The SMTP server was removed.',
    onDone: onClose,
  });
  const error = useFieldErrors(
    form,
    save.error,
    Object.fromEntries(Object.keys(form.values).map((name) => [name, {}])),
  );
  return (
    <FormDialog
      title="SMTP server"
      submit="Save"
      busy={save.isPending}
      error={error ?? remove.error}
      onSubmit={() => save.mutate(form.values)}
      onClose={onClose}
      extra={
        smtp && (
          <Button variant="default" mr="auto" loading={remove.isPending} onClick={() => remove.mutate(undefined)}>
            Remove server
          </Button>
        )
      }
    >
      <TextInput label="Host" placeholder="smtp.example.com" data-autofocus {...form.getInputProps('host')} />
      <SimpleGrid cols={{ base: 1, xs: 2 }} verticalSpacing="sm">
        <Select label="Encryption" allowDeselect={false} data={MODES} {...form.getInputProps('tls')} />
        <NumberInput
          label="Port"
          placeholder={PORTS[form.values.tls]}
          hideControls
          allowDecimal={false}
          {...form.getInputProps('port')}
        />
        <TextInput label="Username" autoComplete="off" {...form.getInputProps('username')} />
        <PasswordInput
          label="Password"
          autoComplete="new-password"
          placeholder={smtp?.username ? 'Unchanged' : ''}
          {...form.getInputProps('password')}
        />
        <TextInput label="From" placeholder="licenses@example.com" {...form.getInputProps('from')} />
        <TextInput label="Reply to" placeholder="Optional" {...form.getInputProps('reply_to')} />
      </SimpleGrid>
      <MailLinks settings={settings} {...form.getInputProps('public_url')} />
      <Textarea
        label="CA certificate"
        description="Only for a server with a private certificate, in PEM format"
        {...form.getInputProps('ca_certificate')}
      />
    </FormDialog>
  );
}
