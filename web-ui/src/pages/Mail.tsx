// Mail: the SMTP server, the outbox and the wording.
import { Button, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { Schemas } from '../api/client';
import { usePermissions } from '../auth/login';
import { sentence } from '../forms/useFieldErrors';
import { KINDS, TONES } from '../mail/names';
import { Outbox } from '../mail/Outbox';
import { settings, templates } from '../mail/queries';
import { SmtpForm } from '../mail/SmtpForm';
import { TestForm } from '../mail/TestForm';
import { WordingForm } from '../mail/WordingForm';
import { Callout } from '../ui/Callout';
import { FactList } from '../ui/FactList';
import { PageLayout, Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';
import { RowButton } from '../ui/RowButton';
import { StateFilter } from '../ui/StateFilter';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';
import { useDialog } from '../ui/useDialog';

export function Page() {
  const [state, setState] = useState<Schemas['MailState']>();
  return (
    <PageLayout title="Mail" about="License keys, invitations and billing notices for your customers">
      <Server />
      <Panel flush title="Outbox" actions={<StateFilter states={TONES} value={state} onChange={setState} />}>
        <Outbox state={state} />
      </Panel>
      <Wording />
    </PageLayout>
  );
}

function Server() {
  const { dialog, open, close } = useDialog<'smtp' | 'test'>();
  const query = useQuery(settings);
  const may = usePermissions();
  const actions = query.data && (
    <>
      {may.sell && query.data.sending && (
        <Button variant="default" onClick={() => open('test')}>
          Send a test
        </Button>
      )}
      {may.administer && <Button onClick={() => open('smtp')}>{query.data.smtp ? 'Change' : 'Set up'}</Button>}
    </>
  );
  return (
    <Panel title="SMTP server" actions={actions}>
      <QueryResult query={query}>
        {({ smtp, sending, links_to, health }) => (
          <Stack gap="sm">
            {!sending && (
              <Callout title="No mail is sent">
                {smtp
                  ? 'This cluster is a copy. To send from it, save the settings again.'
                  : 'Customers can read their messages in the portal. Sign-up with a password needs an SMTP server.'}
              </Callout>
            )}
            {health?.error && (
              <Callout tone="bad" title="Mail fails">
                <div style={{ overflowWrap: 'anywhere' }}>{sentence(health.error)}</div>
                <div>Correct the settings, or send a test if the cause is gone.</div>
              </Callout>
            )}
            {smtp && (
              <FactList
                wide={['From', 'Links to']}
                facts={{ Server: `${smtp.host}:${smtp.port}`, From: smtp.from, 'Links to': links_to }}
              />
            )}
          </Stack>
        )}
      </QueryResult>
      {dialog === 'smtp' && query.data && <SmtpForm settings={query.data} onClose={close} />}
      {dialog === 'test' && <TestForm onClose={close} />}
    </Panel>
  );
}

function Wording() {
  const { dialog, open, close } = useDialog<`wording:${string}`>();
  const query = useQuery(templates);
  const mayEdit = usePermissions().sell;
  const edited = query.data?.items.find(({ kind }) => dialog === `wording:${kind}`);
  return (
    <Panel flush title="Wording">
      <QueryResult query={query}>
        {({ items }) => (
          <Table
            label="Kinds of mail"
            rows={items}
            id={({ kind }) => kind}
            columns={[
              { label: 'Mail', cell: ({ kind }) => <b>{KINDS[kind]}</b> },
              { label: 'Subject', wrap: true, cell: ({ subject }) => subject },
              {
                label: 'Status',
                cell: ({ enabled }) => <Status tone={enabled ? 'good' : 'quiet'}>{enabled ? 'on' : 'off'}</Status>,
              },
              {
                label: '',
                align: 'right',
                cell: ({ kind }) =>
                  mayEdit && (
                    <RowButton of={KINDS[kind]} onClick={() => open(`wording:${kind}`)}>
                      Edit
                    </RowButton>
                  ),
              },
            ]}
          />
        )}
      </QueryResult>
      {edited && <WordingForm template={edited} onClose={close} />}
    </Panel>
  );
}
