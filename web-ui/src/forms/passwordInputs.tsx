// The inputs for the signed-in person's password, and for choosing one.
import { PasswordInput, type PasswordInputProps } from '@mantine/core';

export function CurrentPasswordInput(props: PasswordInputProps) {
  return <PasswordInput autoComplete="current-password" data-autofocus {...props} />;
}

export function NewPasswordInput(props: PasswordInputProps) {
  const description = 'At least 12 characters. A sentence works well.';
  return <PasswordInput description={description} autoComplete="new-password" {...props} />;
}
