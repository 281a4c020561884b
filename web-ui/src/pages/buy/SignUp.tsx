// The link in the sign-up mail leads here. The account is created only when this form is sent.
import { Button, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useLocation } from '@tanstack/react-router';
import { api, body, type Problem, sendChange } from '../../api/client';
import { SERVER_URL } from '../../basePath';
import { NewPasswordInput } from '../../forms/passwordInputs';
import { useFieldErrors } from '../../forms/useFieldErrors';
import { SignedOutLayout } from '../../shell/SignedOutLayout';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';

export function Page() {
  const secret = useLocation().hash;
  const link = useQuery({
    queryKey: ['sign-up', secret],
    queryFn: () => body(api.POST('/api/v1/sign-up/preview', { body: { secret } })),
    staleTime: 'static',
  });
  return (
    <SignedOutLayout title={(vendor) => `Create your ${vendor} account`}>
      <QueryResult query={link}>{({ email }) => <AccountForm secret={secret} email={email} />}</QueryResult>
      {link.isError && (
        <Button component={Link} to="/buy" variant="default" size="sm" fullWidth mt="md">
          Back to the plans
        </Button>
      )}
    </SignedOutLayout>
  );
}

function AccountForm({ secret, email }: { secret: string; email: string }) {
  const form = useForm({
    initialValues: { name: '', company: '', password: '' },
    validate: { name: (name) => (name.trim() ? null : 'Enter your name.') },
  });
  const finish = useMutation<void, Problem, typeof form.values>({
    mutationFn: async ({ name, company, password }) => {
      const account = { secret, password, name: name.trim(), company: company.trim() || undefined };
      const { return_to } = await sendChange(() => api.POST('/api/v1/sign-up/finish', { body: account }));
      // Loading the page removes the secret from the history, and all data of an earlier login.
      location.replace(SERVER_URL + (return_to ?? '/buy'));
    },
  });
  const error = useFieldErrors(form, finish.error, { name: {}, company: {}, password: {} });
  return (
    <Panel>
      <form noValidate onSubmit={form.onSubmit((values) => finish.mutate(values))}>
        <Stack gap="sm">
          <TextInput label="E-mail" autoComplete="username" variant="filled" readOnly value={email} />
          <TextInput label="Your name" autoComplete="name" autoFocus {...form.getInputProps('name')} />
          <TextInput label="Company (optional)" autoComplete="organization" {...form.getInputProps('company')} />
          <NewPasswordInput label="Password" {...form.getInputProps('password')} />
          {error && <ErrorMessage error={error} />}
          <Button type="submit" size="sm" variant="filled" mt="xs" loading={finish.isPending || finish.isSuccess}>
            Create account
          </Button>
          <Text size="xs" c="dimmed" ta="center">
            Nothing is charged in this step.
          </Text>
        </Stack>
      </form>
    </Panel>
  );
}
