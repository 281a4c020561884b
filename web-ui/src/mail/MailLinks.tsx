import { Text, TextInput, type TextInputProps } from '@mantine/core';
import type { Schemas } from '../api/client';

/** Where the links in mails lead. It is an input only if mails already have their own address. */
export function MailLinks({ settings, ...input }: { settings: Schemas['MailSettings'] } & TextInputProps) {
  if (settings.smtp?.public_url) {
    return (
      <TextInput
        label="Address for links in mails"
        description="Leave empty to use the public address under Settings."
        {...input}
      />
    );
  }
  return (
    <Text size="sm" c="dimmed">
      Links in mails start with {settings.links_to}. To change this, set the public address under Settings.
    </Text>
  );
}
