// Offers a mailed link for a new password, and says who else can create one.
import { Anchor, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body } from '../api/client';
import { supportLink, useBranding } from './branding';
import { LinkRequest } from './LinkRequest';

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
          {data?.by_mail && (
            <LinkRequest key={email} path="/api/v1/password-reset" email={email} label="Send me a link">
              If <b>{email}</b> has a customer account with a password, we are sending it a link that works for one
              hour.
            </LinkRequest>
          )}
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
