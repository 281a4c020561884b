import { Anchor, Button, Checkbox, PasswordInput, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { signInByPassword, signInByToken } from '../auth/login';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { ForgottenPassword } from './ForgottenPassword';
import { SignedOutLayout, useSignedOutForm } from './SignedOutLayout';
import { SignInErrorNote, SignInProviders } from './SignInProviders';
import { TeamChoice } from './TeamChoice';

export function SignIn({ notice }: { notice?: string }) {
  const [byToken, setByToken] = useState(false);
  if (new URLSearchParams(location.search).get('sign_in_error') === 'address_in_team') return <TeamChoice />;
  return (
    <SignedOutLayout title={(vendor) => `Sign in to ${vendor}`}>
      {notice && (
        <div className="signed-out-note">
          <Callout>{notice}</Callout>
        </div>
      )}
      <SignInErrorNote />
      <div className="panel">
        <div className="inside">
          {byToken ? <ByToken /> : <ByPassword />}
          <SignInProviders />
        </div>
      </div>
      <Text ta="center" size="sm" mt="md">
        <Anchor
          component="button"
          type="button"
          size="sm"
          c="dimmed"
          td="underline"
          onClick={() => setByToken(!byToken)}
        >
          {byToken ? 'Sign in with a password' : 'Sign in with an API token'}
        </Anchor>
      </Text>
    </SignedOutLayout>
  );
}

function ByToken() {
  const [text, setText] = useState('');
  const [keep, setKeep] = useState(false);
  const { busy, error, submit } = useSignedOutForm(() => signInByToken(text.trim(), keep));
  return (
    <form onSubmit={submit}>
      <Stack>
        <PasswordInput
          label="API token"
          description="usher init and usher server --dev print one."
          placeholder="usher_…"
          autoComplete="off"
          required
          withAsterisk={false}
          autoFocus
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
        <Checkbox
          label="Stay signed in in this tab"
          description="Otherwise, you sign in again after a reload."
          checked={keep}
          onChange={(event) => setKeep(event.currentTarget.checked)}
        />
        {error && <ErrorMessage error={error} />}
        <Button type="submit" size="sm" fullWidth loading={busy}>
          Sign in
        </Button>
      </Stack>
    </form>
  );
}

export function ByPassword() {
  const [email, setEmail] = useState('');
  const [password, setPassword] = useState('');
  const [code, setCode] = useState('');
  const { busy, error, submit } = useSignedOutForm(() =>
    signInByPassword(email.trim(), password, code.trim() || undefined),
  );
  return (
    <form onSubmit={submit}>
      <Stack gap="sm">
        <TextInput
          label="E-mail"
          type="email"
          autoComplete="username"
          required
          withAsterisk={false}
          autoFocus
          value={email}
          onChange={(event) => setEmail(event.currentTarget.value)}
        />
        <PasswordInput
          label="Password"
          autoComplete="current-password"
          required
          withAsterisk={false}
          value={password}
          onChange={(event) => setPassword(event.currentTarget.value)}
        />
        <ForgottenPassword email={email.trim()} />
        <TextInput
          label="One-time code"
          description="Only if two-factor authentication is on."
          autoComplete="one-time-code"
          inputMode="numeric"
          value={code}
          onChange={(event) => setCode(event.currentTarget.value)}
        />
        {error && <ErrorMessage error={error} />}
        <Button type="submit" size="sm" fullWidth mt="xs" loading={busy}>
          Sign in
        </Button>
      </Stack>
    </form>
  );
}
