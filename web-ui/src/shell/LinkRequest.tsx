// Asks for a mailed link for the address in the sign-in form.
import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { api, type Problem, sendChange } from '../api/client';
import { fieldErrors } from '../forms/fieldErrors';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { CheckInbox } from './CheckInbox';
import { here } from './SignInProviders';

export function LinkRequest(props: {
  path: '/api/v1/password-reset' | '/api/v1/sign-in/link';
  email: string;
  label: string;
  isPrimary?: boolean;
  /** The page to open afterwards, if not this one. */
  returnTo?: string;
  /** Who gets a link, and for how long it works. */
  children: ReactNode;
}) {
  const { mutate, error, isPending, isSuccess } = useMutation<unknown, Problem>({
    mutationFn: () =>
      sendChange(() => api.POST(props.path, { body: { email: props.email, return_to: props.returnTo ?? here() } })),
  });
  if (isSuccess) return <CheckInbox>{props.children}</CheckInbox>;
  return (
    <>
      <Button variant={props.isPrimary ? 'filled' : 'default'} size="sm" loading={isPending} onClick={() => mutate()}>
        {props.label}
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
