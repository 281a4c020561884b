// The mailed link for signing in leads here. Only the button uses it, so a mail scanner that opens the page does not.
import { Button, Stack, Text } from '@mantine/core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useLocation } from '@tanstack/react-router';
import { type FormEvent, useState } from 'react';
import { api, body, Problem, type Schemas } from '../api/client';
import { SERVER_URL } from '../basePath';
import { OneTimeCode } from '../shell/OneTimeCode';
import { SignedOutLayout } from '../shell/SignedOutLayout';
import { Callout } from '../ui/Callout';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';

const hasEnded = (error: unknown) =>
  error instanceof Problem &&
  (error.code === 'INVITATION_INVALID' || error.fields.some(({ field }) => field === 'secret'));

export function Page() {
  const secret = useLocation().hash;
  const link = useQuery({
    queryKey: ['sign-in-link', secret],
    queryFn: () => body(api.POST('/api/v1/sign-in/link/preview', { body: { secret } })),
    staleTime: 'static',
  });
  return (
    <SignedOutLayout title={(vendor) => `Sign in to ${vendor}`}>
      {hasEnded(link.error) ? (
        <Ended />
      ) : (
        <QueryResult query={link}>{({ email }) => <Confirm key={secret} secret={secret} email={email} />}</QueryResult>
      )}
    </SignedOutLayout>
  );
}

function Ended() {
  return (
    <Stack gap="sm">
      <Callout tone="warn" title="This link has expired or was already used" alert>
        A link works once, for 15 minutes. Ask for a new one on the sign-in page.
      </Callout>
      <Button component={Link} to="/portal" variant="default" size="sm">
        Back to sign-in
      </Button>
    </Stack>
  );
}

function Confirm({ secret, email }: { secret: string; email: string }) {
  const [code, setCode] = useState('');
  const finish = useMutation<Schemas['SignUp'], Problem>({
    mutationFn: () =>
      body(api.POST('/api/v1/sign-in/link/finish', { body: { secret, totp: code.trim() || undefined } })),
    onSuccess: ({ return_to }) => location.replace(SERVER_URL + return_to),
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    finish.mutate();
  };
  if (hasEnded(finish.error)) return <Ended />;
  return (
    <Panel>
      <form onSubmit={submit}>
        <Stack gap="sm">
          <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
            You are signing in as <b>{email}</b>.
          </Text>
          <OneTimeCode error={finish.error} value={code} onChange={setCode} />
          <Button type="submit" size="sm" variant="filled" loading={finish.isPending || finish.isSuccess}>
            Sign in
          </Button>
        </Stack>
      </form>
    </Panel>
  );
}
