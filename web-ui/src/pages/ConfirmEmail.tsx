// Asks for a link that confirms the account's address, and uses that link.
import { Button, Stack, Text } from '@mantine/core';
import { useLocation, useNavigate, useSearch } from '@tanstack/react-router';
import { api } from '../api/client';
import { useSave } from '../api/useSave';
import { useAccount } from '../auth/login';
import { BASE_PATH } from '../basePath';
import { CheckInbox } from '../shell/CheckInbox';
import { ErrorMessage } from '../ui/ErrorMessage';
import { PageLayout, Panel } from '../ui/PageLayout';

export function Page() {
  const { hash } = useLocation();
  return (
    <PageLayout title="Confirm your address" about={useAccount()?.email}>
      <Panel>
        <Stack align="flex-start">{hash ? <UseLink secret={hash} /> : <RequestLink />}</Stack>
      </Panel>
    </PageLayout>
  );
}

function RequestLink() {
  const search = useSearch({ from: '/confirm-email' });
  const request = useSave({
    send: (return_to: string, header) =>
      api.POST('/api/v1/me/email-confirmation', { params: { header }, body: { return_to } }),
  });
  if (request.isSuccess) return <CheckInbox>We are sending you a link that works for 24 hours.</CheckInbox>;
  return (
    <>
      <Text size="sm">Free and trial licenses, and a company's contact address, need a confirmed e-mail address.</Text>
      {request.error && <ErrorMessage error={request.error} />}
      <Button loading={request.isPending} onClick={() => request.mutate(search.return_to ?? '/buy')}>
        Send me a link
      </Button>
    </>
  );
}

function UseLink({ secret }: { secret: string }) {
  const navigate = useNavigate();
  const confirm = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/me/confirm-email', { params: { header }, body: { secret } }),
    onDone: ({ return_to }) => location.replace(BASE_PATH + return_to),
  });
  return (
    <>
      {confirm.error && <ErrorMessage error={confirm.error} />}
      {confirm.error?.code === 'CONFLICT' ? (
        <Button onClick={() => navigate({ to: '/confirm-email' })}>Ask for a new link</Button>
      ) : (
        <Button loading={confirm.isPending} onClick={() => confirm.mutate(undefined)}>
          Confirm and continue
        </Button>
      )}
    </>
  );
}
