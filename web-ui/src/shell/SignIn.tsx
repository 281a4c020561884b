import { Anchor, Button, Checkbox, Divider, PasswordInput, Stack, Text, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, useLocation } from '@tanstack/react-router';
import { useState } from 'react';
import { billing } from '../api/billing';
import { queries } from '../api/queries';
import { signInByPassword, signInByToken } from '../auth/login';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { ForgottenPassword } from './ForgottenPassword';
import { LinkRequest } from './LinkRequest';
import { isPortalPage } from './navigation';
import { OneTimeCode } from './OneTimeCode';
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
      <OtherWays byToken={byToken} onToggle={() => setByToken(!byToken)} />
    </SignedOutLayout>
  );
}

/** The switch to signing in with an API token. Buyers have no token, so on their pages the switch is folded away. */
function OtherWays({ byToken, onToggle }: { byToken: boolean; onToggle: () => void }) {
  const offers = useQuery({ ...billing.offers, retry: false });
  const { pathname } = useLocation();
  const [isOpen, setOpen] = useState(false);
  if (offers.isLoading && !offers.isFetched) return null;
  const isForSale = Boolean(offers.data?.items.length);
  const isFolded = !isOpen && !byToken && (isForSale || isPortalPage(pathname));
  const label = byToken ? 'Sign in with a password' : 'Sign in with an API token';
  return (
    <>
      {isForSale && (
        <Text ta="center" size="sm" mt="md">
          No account yet?{' '}
          <Anchor component={Link} to="/buy" size="sm" td="underline">
            See the plans
          </Anchor>
        </Text>
      )}
      <Text ta="center" size="sm" mt="md">
        <Anchor
          component="button"
          type="button"
          size="sm"
          c="dimmed"
          td="underline"
          onClick={isFolded ? () => setOpen(true) : onToggle}
        >
          {isFolded ? 'More options' : label}
        </Anchor>
      </Text>
    </>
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
  const links = useQuery(queries.signInLinks);
  const { busy, error, submit } = useSignedOutForm(() =>
    signInByPassword(email.trim(), password, code.trim() || undefined),
  );
  // Mails link to the portal, and most of their readers have no password.
  const leadsWithLink = isPortalPage(useLocation().pathname) && links.data?.by_mail;
  const byLink = links.data?.by_mail && (
    <LinkRequest
      key={email}
      path="/api/v1/sign-in/link"
      email={email.trim()}
      label="Mail me a sign-in link"
      isPrimary={leadsWithLink}
    >
      If <b>{email.trim()}</b> has bought {links.data.all_customers ? 'from us' : 'in this shop'}, or has a customer
      account, we are sending it a link. If you joined by invitation, it may ask you for a new password.
    </LinkRequest>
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
        {leadsWithLink && byLink}
        {leadsWithLink && <Divider label="or with a password" />}
        <PasswordInput
          label="Password"
          autoComplete="current-password"
          required
          withAsterisk={false}
          value={password}
          onChange={(event) => setPassword(event.currentTarget.value)}
        />
        <ForgottenPassword email={email.trim()} />
        <OneTimeCode error={error} value={code} onChange={setCode} />
        <Button type="submit" variant={leadsWithLink ? 'default' : 'filled'} size="sm" fullWidth mt="xs" loading={busy}>
          Sign in
        </Button>
        {!leadsWithLink && byLink}
      </Stack>
    </form>
  );
}
