// Offers a mailed link for a new password, and says who else can create one.
import { Anchor, Button, Stack, Text } from '@mantine/core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, type Problem, sendChange } from '../api/client';
import { fieldErrors } from '../forms/fieldErrors';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { supportLink, useBranding } from './branding';
import { here } from './SignInProviders';

/** `email` is the address in the sign-in form. */
export function ForgottenPassword({ email }: { email: string }) {
  const [isOpen, setOpen] = useState(false);
  const { support } = useBranding();
  const { data, isPending } = useQuery({
    queryKey: ['password-reset'],
    queryFn: () => body(api.GET('/api/v1/password-reset')),
    enabled: isOpen,
  });
  return (
    <div>
      <Anchor component="button" type="button" size="sm" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Forgot your password?
      </Anchor>
      {isOpen && !isPending && (
        <Stack gap="xs" mt={4}>
          {data?.by_mail && <ByMail key={email} email={email} />}
          <Text size="sm">
            {data?.by_mail ? 'You can also ask' : 'Ask'} your team admin or{' '}
            {support ? <a href={supportLink(support)}>{support}</a> : 'the owner of this server'} for a link to choose a
            new password.
          </Text>
        </Stack>
      )}
    </div>
  );
}

function ByMail({ email }: { email: string }) {
  const { mutate, error, isPending, isSuccess } = useMutation<unknown, Problem>({
    mutationFn: () => sendChange(() => api.POST('/api/v1/password-reset', { body: { email, return_to: here() } })),
  });
  if (isSuccess) {
    return (
      <Callout title="Check your inbox" alert>
        <div>
          If <b>{email}</b> has a customer account with a password, we are sending it a link that works for one hour.
        </div>
      </Callout>
    );
  }
  return (
    <>
      <Button variant="default" size="sm" loading={isPending} onClick={() => mutate()}>
        Send me a link
      </Button>
      {fieldErrors(error, ['email']).at.email ? (
        <Callout tone="bad" alert>
          Enter your e-mail address above.
        </Callout>
      ) : (
        error && <ErrorMessage error={error} />
      )}
    </>
  );
}
