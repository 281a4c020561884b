// A buyer makes a key from a reseller their own: first the key and an address, and then the mailed link. Only a button
// uses the link, so a mail scanner that opens the page redeems nothing.
import { Button, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useLocation, useNavigate } from '@tanstack/react-router';
import { api, body, Problem, type Schemas, sendChange } from '../api/client';
import { useFieldErrors } from '../forms/useFieldErrors';
import { CheckInbox } from '../shell/CheckInbox';
import { LinkRequest } from '../shell/LinkRequest';
import { SignedOutLayout } from '../shell/SignedOutLayout';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';

export function Page() {
  const secret = useLocation().hash;
  return (
    <SignedOutLayout title="Redeem your key">
      <Panel>{secret ? <UseLink key={secret} secret={secret} /> : <AskForLink />}</Panel>
      <Text ta="center" size="sm" mt="md">
        Redeemed it already, or bought it here? <Link to="/portal">Sign in</Link>
      </Text>
    </SignedOutLayout>
  );
}

function AskForLink() {
  const form = useForm({
    initialValues: { license_key: '', email: '' },
    validate: {
      license_key: (key) => (key.trim() ? null : 'Enter your key.'),
      email: (email) => (email.trim() ? null : 'Enter your address.'),
    },
  });
  const ask = useMutation<unknown, Problem, typeof form.values>({
    mutationFn: (body) => sendChange(() => api.POST('/api/v1/redeem', { body })),
  });
  const error = useFieldErrors(form, ask.error, { license_key: {}, email: {} });
  if (ask.isSuccess) {
    return (
      <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
        <CheckInbox>We are sending a link to {form.values.email}. Open it within 15 minutes.</CheckInbox>
        <Button variant="default" size="sm" onClick={ask.reset}>
          Use another address
        </Button>
      </Stack>
    );
  }
  return (
    <form noValidate onSubmit={form.onSubmit((values) => ask.mutate(values))}>
      <Stack gap="sm">
        <Text size="sm">
          A key from a reseller or a bundle works as it is. Redeem it to find it again, move to a new computer, and
          renew or upgrade.
        </Text>
        <TextInput
          label="License key"
          size="sm"
          autoComplete="off"
          autoCapitalize="none"
          spellCheck={false}
          {...form.getInputProps('license_key')}
        />
        <TextInput label="E-mail" size="sm" type="email" autoComplete="email" {...form.getInputProps('email')} />
        {error && <ErrorMessage error={error} />}
        <Button type="submit" size="sm" variant="filled" loading={ask.isPending}>
          Mail me a link
        </Button>
      </Stack>
    </form>
  );
}

function UseLink({ secret }: { secret: string }) {
  const navigate = useNavigate();
  const check = useQuery({
    queryKey: ['redemption', secret],
    queryFn: () => body(api.POST('/api/v1/redeem/finish', { body: { secret, check: true } })),
    staleTime: 'static',
  });
  const finish = useMutation<Schemas['Redemption'], Problem>({
    mutationFn: () => sendChange(() => api.POST('/api/v1/redeem/finish', { body: { secret } })),
    onSuccess: ({ signs_in, customer_id: redeemed }) => {
      if (signs_in) void navigate({ to: '/sign-in-link', search: { redeemed }, hash: secret, replace: true });
    },
  });
  if (finish.data?.signs_in === false) {
    return (
      <Stack gap="sm">
        <Callout title="The key is redeemed" alert>
          To open your license, you need a new link.
        </Callout>
        <LinkRequest
          path="/api/v1/sign-in/link"
          email={finish.data.email}
          returnTo="/portal"
          label="Mail me a sign-in link"
        >
          If this address can sign in as a customer, we are sending it a link. Otherwise, ask the vendor to give the
          license to another address.
        </LinkRequest>
      </Stack>
    );
  }
  const error = finish.error ?? check.error;
  if (error instanceof Problem && (error.code === 'INVITATION_INVALID' || error.fields.length > 0)) {
    return (
      <Stack gap="sm">
        <Callout tone="warn" title="This link has expired or was already used" alert>
          A link works for 15 minutes.
        </Callout>
        <Button component={Link} to="/redeem" variant="default" size="sm">
          Ask for a new link
        </Button>
      </Stack>
    );
  }
  return (
    <QueryResult query={check}>
      {({ email, signs_in, leaves_team }) => (
        <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
          <Text size="sm">The license then belongs to {email}. Your key and your computers stay the same.</Text>
          {(leaves_team || !signs_in) && (
            <Callout tone="warn">
              <div>
                {leaves_team
                  ? `This address is in the team of ${leaves_team}. To open the license, you must leave that team. To stay in it, `
                  : "This link cannot sign you in. If the address belongs to the vendor's staff or to a disabled account, "}
                <Link to="/redeem">use another address</Link>.
              </div>
            </Callout>
          )}
          {finish.error && <ErrorMessage error={finish.error} />}
          <Button
            size="sm"
            variant="filled"
            loading={finish.isPending || finish.isSuccess}
            onClick={() => finish.mutate()}
          >
            Redeem the key
          </Button>
        </Stack>
      )}
    </QueryResult>
  );
}
