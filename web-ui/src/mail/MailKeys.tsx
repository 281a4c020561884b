// Mails the keys of licenses that were created by hand or imported.
import { Button, Group, Text } from '@mantine/core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, body, Problem, type Schemas, sendChange } from '../api/client';
import { queries } from '../api/queries';
import { useSave } from '../api/useSave';
import { useAccount, usePermissions } from '../auth/login';
import { quantity } from '../format/refusal';
import { Callout } from '../ui/Callout';
import { ErrorMessage } from '../ui/ErrorMessage';
import { settings } from './queries';

/** This many of the longest imported keys fit into the body of one call. */
const KEYS_MAX = 25;

const post = (license_keys: string[], check = false) =>
  api.POST('/api/v1/mail/keys', { body: { license_keys, check } });

function useCanMail() {
  const isStaff = useAccount()?.customer === undefined;
  return useQuery({ ...settings, enabled: isStaff }).data?.sending === true;
}

/** A key mail links to the portal. Offers the setting without which a customer that has no people cannot sign in. */
function PortalAccess() {
  const { administer } = usePermissions();
  const links = useQuery(queries.signInLinks).data;
  const allow = useSave({
    send: (_: undefined, header) =>
      api.PUT('/api/v1/sign-in/link', { params: { header }, body: { all_customers: true } }),
    successMessage: () => 'Customers can now sign in with a mailed link.',
  });
  if (links?.all_customers !== false) return null;
  return (
    <Callout title="The mail links to the portal">
      <Text size="sm">
        A customer that you made or imported can open it only after an invitation, or with a mailed sign-in link.
        {!administer && ' An owner can allow these links under Settings.'}
      </Text>
      {allow.error && <ErrorMessage error={allow.error} />}
      {administer && (
        <Button variant="default" size="xs" mt="xs" loading={allow.isPending} onClick={() => allow.mutate(undefined)}>
          Allow sign-in links for all customers
        </Button>
      )}
    </Callout>
  );
}

/** Offers to mail one key, if its customer has an address. */
export function MailKey({ license, onMailed }: { license: string; onMailed?: () => void }) {
  const { data: mail } = useQuery({
    queryKey: ['key-mail', license],
    queryFn: async () => (await body(post([license], true))).items[0],
    enabled: useCanMail(),
    staleTime: 'static',
    gcTime: 0,
  });
  const send = useMutation<unknown, Problem>({
    mutationFn: () => sendChange(() => post([license])),
    onSuccess: onMailed,
  });
  if (mail?.result === 'no_recipient') return <Text size="sm">The customer has no e-mail address to mail it to.</Text>;
  if (mail?.result !== 'queued') return null;
  if (send.isSuccess)
    return (
      <>
        <Callout alert>The key is being mailed to {mail.to}.</Callout>
        <PortalAccess />
      </>
    );
  return (
    <>
      {send.error && <ErrorMessage error={send.error} />}
      <Group>
        <Button variant="default" loading={send.isPending} onClick={() => send.mutate()}>
          Mail it to {mail.to}
        </Button>
      </Group>
    </>
  );
}

/** Mails the keys in batches. The server refuses more keys while its outbox is long. */
async function mailAll(keys: string[], onProgress: (remaining: number) => void) {
  const mails: Schemas['KeyMail'][] = [];
  while (mails.length < keys.length) {
    onProgress(keys.length - mails.length);
    try {
      mails.push(...(await sendChange(() => post(keys.slice(mails.length, mails.length + KEYS_MAX)))).items);
    } catch (error) {
      if (!(error instanceof Problem && error.code === 'RATE_LIMITED')) throw error;
    }
  }
  return mails;
}

/** Offers to mail the keys of an import. */
export function MailImportedKeys({ licenses }: { licenses: Schemas['ImportedLicense'][] }) {
  const keys = licenses.flatMap(({ license_key }) => license_key ?? []);
  const [remaining, setRemaining] = useState(0);
  const send = useMutation({ mutationFn: () => mailAll(keys, setRemaining) });
  if (!useCanMail() || keys.length === 0) return null;
  if (send.data) {
    const count = (wanted: Schemas['KeyMailResult']) => send.data.filter(({ result }) => result === wanted).length;
    return (
      <>
        <Callout title={`${quantity(count('queued'), 'key mail')} queued`} alert>
          Queued earlier: {count('already_mailed')}. Without an e-mail address: {count('no_recipient')}. Not active:{' '}
          {count('not_active')}.
        </Callout>
        <PortalAccess />
      </>
    );
  }
  return (
    <>
      {send.error && <ErrorMessage error={send.error} />}
      <PortalAccess />
      <Group gap="xs">
        <Button variant="default" loading={send.isPending} onClick={() => send.mutate()}>
          Mail the keys to the customers
        </Button>
        <Text size="sm" aria-live="polite">
          {send.isPending
            ? `Still to mail: ${remaining.toLocaleString('en')}. Keep this tab open.`
            : 'A key that was mailed before is not mailed again.'}
        </Text>
      </Group>
    </>
  );
}
