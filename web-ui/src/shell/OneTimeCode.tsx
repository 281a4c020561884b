// The code of a second factor. It is asked for only after the server has required it.
import { TextInput } from '@mantine/core';
import { useState } from 'react';
import type { Problem } from '../api/client';
import { ErrorMessage } from '../ui/ErrorMessage';

/** `error` is that of the last attempt to sign in. */
export function OneTimeCode(props: { error: Problem | null; value: string; onChange: (code: string) => void }) {
  const [isAsked, setAsked] = useState(false);
  const isMissing = props.error?.code === 'TOTP_REQUIRED';
  if (isMissing && !isAsked) setAsked(true);
  return (
    <>
      {isAsked && (
        <TextInput
          label="One-time code"
          description="Enter the code from your authenticator app."
          autoComplete="one-time-code"
          inputMode="numeric"
          autoFocus
          value={props.value}
          onChange={(event) => props.onChange(event.currentTarget.value)}
        />
      )}
      {props.error && !isMissing && <ErrorMessage error={props.error} />}
    </>
  );
}
