// Set-up and invitation links lead here. The secret is in the fragment, which browsers do not send to servers.
import { Button, PasswordInput, Stack, Text, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body } from '../api/client';
import { setUp } from '../auth/login';
import { fieldErrors } from '../forms/fieldErrors';
import { NewPasswordInput } from '../forms/passwordInputs';
import { sentence } from '../forms/useFieldErrors';
import { SignedOutLayout, useSignedOutForm } from '../shell/SignedOutLayout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { EmptyState, QueryResult } from '../ui/QueryResult';

export function Page() {
  const [secret] = useState(() => location.hash.slice(1));
  const link = useQuery({
    queryKey: ['link', secret],
    queryFn: () => body(api.POST('/api/v1/setup/preview', { body: { secret } })),
    enabled: secret !== '',
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  });
  return (
    <SignedOutLayout title={(vendor) => `Welcome to ${vendor}`}>
      {secret ? (
        <QueryResult query={link}>{({ email }) => <PasswordForm secret={secret} invited={email} />}</QueryResult>
      ) : (
        <div className="panel">
          <EmptyState title="This link is incomplete">
            Copy the whole link that you received, including the part after the #.
          </EmptyState>
        </div>
      )}
    </SignedOutLayout>
  );
}

/** `invited` is the address that the link is for. The first owner's link has none. */
function PasswordForm({ secret, invited }: { secret: string; invited?: string | null }) {
  const [password, setPassword] = useState('');
  const [repeated, setRepeated] = useState('');
  const [owner, setOwner] = useState(invited ? null : { email: '', name: '' });
  const navigate = useNavigate();
  const differs = repeated !== '' && repeated !== password;
  const { busy, error, submit } = useSignedOutForm(async () => {
    const given = owner && { email: owner.email.trim(), name: owner.name.trim() };
    const refused = await setUp(secret, password, given ?? undefined);
    if (!refused) await navigate({ to: '/', replace: true });
    return refused;
  });
  const { at, all } = fieldErrors(error, ['email', 'name', 'password']);
  return (
    <div className="panel">
      <form onSubmit={submit} className="inside">
        <Stack gap="sm">
          <Text size="sm">
            {owner
              ? 'You are the first owner of this server. Enter the address that you will sign in with.'
              : `Choose a password for ${invited}. This link works once. After that, sign in with this address and your password.`}
          </Text>
          {owner && (
            <>
              <TextInput
                label="E-mail"
                type="email"
                autoComplete="username"
                required
                withAsterisk={false}
                autoFocus
                error={at.email && 'Enter an address such as ann@example.com.'}
                value={owner.email}
                onChange={(event) => setOwner({ ...owner, email: event.currentTarget.value })}
              />
              <TextInput
                label="Your name"
                autoComplete="name"
                required
                withAsterisk={false}
                error={at.name && 'Enter a name of at most 200 characters.'}
                value={owner.name}
                onChange={(event) => setOwner({ ...owner, name: event.currentTarget.value })}
              />
            </>
          )}
          <NewPasswordInput
            label="Password"
            required
            withAsterisk={false}
            autoFocus={!owner}
            error={at.password && sentence(at.password)}
            value={password}
            onChange={(event) => setPassword(event.currentTarget.value)}
          />
          <PasswordInput
            label="Repeat password"
            autoComplete="new-password"
            required
            withAsterisk={false}
            error={differs ? 'The passwords are different.' : null}
            value={repeated}
            onChange={(event) => setRepeated(event.currentTarget.value)}
          />
          {error && !all && <ErrorMessage error={error} />}
          <Button type="submit" size="sm" fullWidth mt="xs" loading={busy} disabled={password !== repeated}>
            {owner ? 'Create account and sign in' : 'Set password and sign in'}
          </Button>
        </Stack>
      </form>
    </div>
  );
}
