// The mails that the signed-in account may read.
import { Button, Group } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api, type Schemas } from '../api/client';
import { useSave } from '../api/useSave';
import { useAccount, usePermissions } from '../auth/login';
import { sentence } from '../forms/useFieldErrors';
import { Callout } from '../ui/Callout';
import { DetailDialog } from '../ui/DetailDialog';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FactList } from '../ui/FactList';
import { PlainText } from '../ui/PlainText';
import { EmptyState } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { Status } from '../ui/Status';
import { PagedTable } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';
import { TONES } from './names';
import { mails } from './queries';

type Mail = Schemas['Mail'];

const isNew = ({ state, attempts }: Mail) => attempts === 0 && (state === 'queued' || state === 'sending');

function stateOf({ state, attempts }: Mail) {
  if (state === 'queued' && attempts > 0) return <Status tone="warn">retrying</Status>;
  return <Status tone={TONES[state]}>{state.replace('_', ' ')}</Status>;
}

export function Outbox({ state }: { state?: Schemas['MailState'] }) {
  const { dialog, open, close } = useDialog<`mail:${string}`>();
  const query = useInfiniteQuery({
    ...mails(state),
    refetchInterval: ({ state }) => (state.data?.pages[0]?.items.some(isNew) ? 1000 : 15_000),
  });
  const opened = query.data?.pages.flatMap(({ items }) => items).find(({ id }) => dialog === `mail:${id}`);
  return (
    <>
      <PagedTable
        label="Messages"
        query={query}
        columns={[
          { label: 'Subject', wrap: true, cell: ({ subject }) => <b>{subject}</b> },
          { label: 'To', wrap: true, cell: ({ to }) => to },
          { label: 'Status', cell: stateOf },
          { label: 'Created', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
          {
            label: '',
            align: 'right',
            cell: ({ id, subject }) => (
              <RowButton of={subject} onClick={() => open(`mail:${id}`)}>
                Read
              </RowButton>
            ),
          },
        ]}
        empty={
          <EmptyState title="No messages">Messages about licenses and invitations are kept for 45 days.</EmptyState>
        }
      />
      {opened && <MailDialog mail={opened} onClose={close} />}
    </>
  );
}

function MailDialog({ mail, onClose }: { mail: Mail; onClose: () => void }) {
  const isMember = useAccount()?.customer !== undefined;
  const mayResend = usePermissions().support && !isMember && mail.can_resend;
  const resend = useSave({
    send: (id: string, header) => api.POST('/api/v1/mails/{id}/resend', { params: { path: { id }, header } }),
    successMessage: () => 'The mail is queued.',
    onDone: onClose,
  });
  const attempt = mail.state === 'queued' ? 'Next attempt' : 'Last attempt';
  return (
    <DetailDialog title={mail.subject} onClose={onClose}>
      <FactList
        facts={{
          To: mail.to ?? 'no address',
          Status: stateOf(mail),
          [attempt]: <RelativeTime time={mail.state === 'not_sent' ? null : mail.attempt_at} />,
        }}
      />
      {mail.error && <Callout tone="warn">{sentence(mail.error)}</Callout>}
      <PlainText>{mail.text}</PlainText>
      {resend.error && <ErrorMessage error={resend.error} />}
      <Group justify="flex-end">
        {mail.license && (
          <Link to={isMember ? '/portal/licenses/$id' : '/licenses/$id'} params={{ id: mail.license }}>
            Open the license
          </Link>
        )}
        {mayResend && (
          <Button loading={resend.isPending} onClick={() => resend.mutate(mail.id)}>
            Send again
          </Button>
        )}
      </Group>
    </DetailDialog>
  );
}
