// Signing up or in, without leaving the order.
import { Anchor, Button, Divider, Stack, Text, TextInput } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { billing } from '../../api/billing';
import { api } from '../../api/client';
import { useSave } from '../../api/useSave';
import { useFieldErrors } from '../../forms/useFieldErrors';
import { CheckInbox } from '../../shell/CheckInbox';
import { ByPassword } from '../../shell/SignIn';
import { here, ProviderButtons, SignInErrorNote, SignInProviders } from '../../shell/SignInProviders';
import { Callout } from '../../ui/Callout';
import { ErrorMessage } from '../../ui/ErrorMessage';
import { Panel } from '../../ui/PageLayout';
import { QueryResult } from '../../ui/QueryResult';

export function NewAccount({ startsWithSignIn }: { startsWithSignIn: boolean }) {
  const [hasAccount, setHasAccount] = useState(startsWithSignIn);
  const ways = useQuery(billing.signUp);
  return (
    <Panel title={hasAccount ? 'Sign in' : 'Create your account'}>
      <SignInErrorNote />
      {hasAccount ? (
        <>
          <ByPassword />
          <SignInProviders />
        </>
      ) : (
        <QueryResult query={ways}>
          {({ password, providers }) => (
            <>
              <ProviderButtons providers={providers} />
              {password && providers.length > 0 && <Divider label="or" my="md" />}
              {password && <ByMail />}
              {!password && providers.length === 0 && (
                <Callout>New accounts need an invitation. Contact us to get one.</Callout>
              )}
            </>
          )}
        </QueryResult>
      )}
      <Text ta="center" size="sm" mt="md">
        <Anchor component="button" type="button" inherit td="underline" onClick={() => setHasAccount(!hasAccount)}>
          {hasAccount ? 'Create an account' : 'I already have an account'}
        </Anchor>
      </Text>
    </Panel>
  );
}

function ByMail() {
  const form = useForm({ initialValues: { email: '' } });
  const request = useSave({
    send: (email: string) => api.POST('/api/v1/sign-up', { body: { email, return_to: here() } }),
  });
  const error = useFieldErrors(form, request.error, {
    email: { message: 'Enter an address such as ann@example.com.' },
  });
  if (request.isSuccess) {
    return (
      <Stack gap="sm">
        <CheckInbox>
          We are sending a link to <b>{request.variables}</b>. Open it within 24 hours to continue with this order.
        </CheckInbox>
        <Button variant="default" size="sm" onClick={request.reset}>
          Change the address or send again
        </Button>
      </Stack>
    );
  }
  return (
    <form noValidate onSubmit={form.onSubmit(({ email }) => request.mutate(email.trim()))}>
      <Stack gap="sm">
        <TextInput
          label="E-mail"
          description="We send you a link to confirm it."
          type="email"
          autoComplete="email"
          {...form.getInputProps('email')}
        />
        {error && <ErrorMessage error={error} />}
        <Button type="submit" size="md" variant="filled" loading={request.isPending}>
          Continue with e-mail
        </Button>
      </Stack>
    </form>
  );
}
