// The link for a forgotten password leads here.
import { Anchor, Button, Divider, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useLocation } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body, type Problem, type Schemas, sendChange } from '../api/client';
import { signInByPassword } from '../auth/login';
import { BASE_PATH, SERVER_URL } from '../basePath';
import { NewPasswordInput } from '../forms/passwordInputs';
import { useFieldErrors } from '../forms/useFieldErrors';
import { SignedOutLayout } from '../shell/SignedOutLayout';
import { TEAM_WARNING } from '../shell/TeamChoice';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';

export function Page() {
  const secret = useLocation().hash;
  const link = useQuery({
    queryKey: ['password-reset', secret],
    queryFn: () => body(api.POST('/api/v1/password-reset/preview', { body: { secret } })),
    staleTime: 'static',
  });
  const [stays, setStays] = useState(false);
  if (link.data?.can_leave_team && !stays) return <StayOrLeave onStay={() => setStays(true)} />;
  return (
    <SignedOutLayout title="Choose a new password">
      <QueryResult query={link}>{(found) => <PasswordForm secret={secret} {...found} />}</QueryResult>
      {link.isError && (
        <Button component={Link} to="/" variant="default" size="sm" fullWidth mt="md">
          Back to sign-in
        </Button>
      )}
    </SignedOutLayout>
  );
}

/** Asks whether to stay in a team, because a stranger may have invited this address and set its first password. */
function StayOrLeave({ onStay }: { onStay: () => void }) {
  return (
    <SignedOutLayout title="Your address was added to a team">
      <Panel>
        <Stack gap="sm">
          <Text size="sm">Stay only if you accepted its invitation yourself. {TEAM_WARNING}</Text>
          <Button variant="default" size="sm" onClick={onStay}>
            Stay in the team
          </Button>
          <Divider label="or" />
          <Text size="sm">Leave the team and create your own account.</Text>
          <Anchor href={`${BASE_PATH}/buy`} size="sm">
            Choose a plan and sign up
          </Anchor>
        </Stack>
      </Panel>
    </SignedOutLayout>
  );
}

function PasswordForm({ secret, email, return_to }: { secret: string } & Schemas['PasswordResetPreview']) {
  const form = useForm({ initialValues: { password: '' } });
  const finish = useMutation<void, Problem, string>({
    mutationFn: async (password) => {
      await sendChange(() => api.POST('/api/v1/password-reset/finish', { body: { secret, password } }));
      // With a second factor this is refused, and the next page asks the person to sign in.
      await signInByPassword(email, password).catch(() => null);
    },
  });
  const error = useFieldErrors(form, finish.error, { password: {} });
  if (finish.isSuccess) {
    return (
      <Stack gap="sm">
        <Callout title="Your password is changed" alert>
          You are signed out on all other devices.
        </Callout>
        <Button size="sm" variant="filled" onClick={() => location.replace(SERVER_URL + return_to)}>
          Continue
        </Button>
      </Stack>
    );
  }
  return (
    <Panel>
      <form noValidate onSubmit={form.onSubmit(({ password }) => finish.mutate(password))}>
        <Stack gap="sm">
          <TextInput label="E-mail" autoComplete="username" variant="filled" readOnly value={email} />
          <NewPasswordInput label="New password" autoFocus {...form.getInputProps('password')} />
          {error && <ErrorMessage error={error} />}
          <Button type="submit" size="sm" variant="filled" mt="xs" loading={finish.isPending}>
            Change password
          </Button>
        </Stack>
      </form>
    </Panel>
  );
}
