// The signed-in person's password, two-factor authentication, user tokens and logins.

import { Button, Group, Stack, Text, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../api/client';
import { queries } from '../api/queries';
import { useSave } from '../api/useSave';
import { refreshAccount, signedOut, useAccount } from '../auth/login';
import { hasSessions } from '../format/kinds';
import { dateTimeText } from '../format/time';
import { OwnNameForm } from '../forms/OwnNameForm';
import { CurrentPasswordInput, NewPasswordInput } from '../forms/passwordInputs';
import { LinkRequest } from '../shell/LinkRequest';
import { useHoldings } from '../shell/usePages';
import { CopyIcon } from '../ui/CopyIcon';
import { ErrorMessage } from '../ui/ErrorMessage';
import { FactList } from '../ui/FactList';
import { OneTimeSecret } from '../ui/OneTimeSecret';
import { PageLayout, Panel } from '../ui/PageLayout';
import { EmptyState, QueryResult } from '../ui/QueryResult';
import { RoleName } from '../ui/RoleName';
import { RowButton } from '../ui/RowButton';
import { SaveDialog } from '../ui/SaveDialog';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';
import { RelativeTime } from '../ui/Time';
import { useDialog } from '../ui/useDialog';

export function Page() {
  const account = useAccount();
  const { dialog, open, close } = useDialog<'name' | 'password' | 'on' | 'off'>();
  const { licenses } = useHoldings();
  if (!account) return null;
  if (account.kind === 'token') {
    return (
      <PageLayout title="Account">
        <Panel>
          <EmptyState title="You are signed in with an API token">
            Sign in with a password to see an account.
          </EmptyState>
        </Panel>
      </PageLayout>
    );
  }
  return (
    <PageLayout title="Account" about={account.email}>
      <Panel>
        <FactList
          facts={{
            Name: (
              <Group gap={8}>
                {account.name}
                <Button variant="default" size="compact-xs" aria-label="Edit your name" onClick={() => open('name')}>
                  Edit
                </Button>
              </Group>
            ),
            Role: account.role ? <RoleName role={account.role} /> : '–',
            Password: account.by_link_only ? (
              <LinkRequest path="/api/v1/password-reset" email={account.email ?? ''} label="Choose a password">
                We are sending you a link that works for one hour. Until then, you sign in with mailed links.
              </LinkRequest>
            ) : (
              <Button variant="default" size="compact-xs" onClick={() => open('password')}>
                Change password
              </Button>
            ),
            'Two-factor authentication': (
              <Group gap={8}>
                <Status tone={account.totp ? 'good' : 'warn'}>{account.totp ? 'on' : 'off'}</Status>
                {account.by_link_only ? (
                  <span className="dim">needs a password</span>
                ) : (
                  <Button variant="default" size="compact-xs" onClick={() => open(account.totp ? 'off' : 'on')}>
                    {account.totp ? 'Turn off' : 'Turn on'}
                  </Button>
                )}
              </Group>
            ),
          }}
        />
      </Panel>
      {(!account.customer || licenses.some(hasSessions)) && <UserTokens />}
      <Logins />
      {dialog === 'name' && <OwnNameForm name={account.name} onClose={close} />}
      {dialog === 'password' && <ChangePassword onClose={close} />}
      {dialog === 'on' && <SetUpTotp onClose={close} />}
      {dialog === 'off' && <RemoveTotp onClose={close} />}
    </PageLayout>
  );
}

function ChangePassword({ onClose }: { onClose: () => void }) {
  const [old, setOld] = useInputState('');
  const [next, setNext] = useInputState('');
  return (
    <SaveDialog
      title="Change your password"
      submit="Change password"
      send={() => api.PUT('/api/v1/me/password', { body: { old, new: next } })}
      successMessage={() => 'Your password was changed. Your other logins have ended.'}
      onClose={onClose}
    >
      <CurrentPasswordInput label="Current password" value={old} onChange={setOld} />
      <NewPasswordInput label="New password" value={next} onChange={setNext} />
    </SaveDialog>
  );
}

function SetUpTotp({ onClose }: { onClose: () => void }) {
  const [password, setPassword] = useInputState('');
  const [code, setCode] = useState('');
  const [made, setMade] = useState<Schemas['TotpSetup'] | null>(null);
  return (
    <SaveDialog
      title="Turn on two-factor authentication"
      submit={made ? 'Turn on' : 'Continue'}
      send={(_, header) =>
        api.POST('/api/v1/me/totp', {
          params: { header },
          body: made ? { password, secret: made.secret, code } : { password },
        })
      }
      successMessage={(answer) =>
        answer.enabled ? 'Two-factor authentication is on. You need a code at each sign-in.' : ''
      }
      onDone={(answer) => {
        if (!answer.enabled) return setMade(answer);
        void refreshAccount();
        onClose();
      }}
      onClose={onClose}
    >
      {made ? (
        <>
          <Text size="sm">Add this secret to your authenticator app, then enter the code that it shows.</Text>
          <div className="secret">
            <span data-testid="totp-secret">{made.secret}</span>
            <CopyIcon value={made.secret ?? ''} what="secret" />
          </div>
          <TextInput
            label="Code"
            inputMode="numeric"
            autoComplete="one-time-code"
            value={code}
            onChange={(event) => setCode(event.currentTarget.value.trim())}
          />
        </>
      ) : (
        <CurrentPasswordInput label="Your password" value={password} onChange={setPassword} />
      )}
    </SaveDialog>
  );
}

function RemoveTotp({ onClose }: { onClose: () => void }) {
  const [password, setPassword] = useInputState('');
  return (
    <SaveDialog
      title="Turn off two-factor authentication"
      submit="Turn off"
      danger
      send={(_, header) => api.DELETE('/api/v1/me/totp', { params: { header }, body: { password } })}
      successMessage={() => 'Two-factor authentication is off.'}
      onDone={() => {
        void refreshAccount();
        onClose();
      }}
      onClose={onClose}
    >
      <CurrentPasswordInput label="Your password" value={password} onChange={setPassword} />
    </SaveDialog>
  );
}

function UserTokens() {
  const [made, setMade] = useState<Schemas['MadeUserToken'] | null>(null);
  const make = useSave({
    send: (_: undefined, header) => api.POST('/api/v1/me/user-tokens', { params: { header }, body: {} }),
    onDone: setMade,
  });
  return (
    <Panel
      title="User tokens"
      actions={
        <Button variant="default" loading={make.isPending} onClick={() => make.mutate(undefined)}>
          Create user token
        </Button>
      }
    >
      <Stack gap="sm">
        <Text size="sm">
          Some licenses count users. Their applications need a token that identifies you. Most get one when you sign in
          to them. For the others, create one here.
        </Text>
        {make.error && <ErrorMessage error={make.error} />}
      </Stack>
      <OneTimeSecret title="Your user token" secret={made?.token ?? null} what="token" onClose={() => setMade(null)}>
        This token is shown only once. Pass it to the application in the variable <code>USHER_JWT_TOKEN</code>. It is
        valid until {made && dateTimeText(made.expires_at)}, and only for taking seats in your name.
      </OneTimeSecret>
    </Panel>
  );
}

/** Extracts browser and system from a user agent. */
function browserOf(agent: string | null | undefined): string {
  if (!agent) return 'unknown';
  const browser = /(Edg|OPR|Firefox|Chrome|Safari)\/(\d+)/.exec(agent);
  const system = /(Windows|Mac OS X|Android|iPhone|Linux)/.exec(agent);
  const name = browser?.[1]?.replace('Edg', 'Edge').replace('OPR', 'Opera');
  return [name && `${name} ${browser?.[2]}`, system?.[1]].filter(Boolean).join(' on ') || agent.slice(0, 40);
}

function Logins() {
  const logins = useQuery(queries.logins);
  const end = useSave<string, unknown>({
    send: (id, header) => api.DELETE('/api/v1/logins/{id}', { params: { path: { id }, header } }),
    successMessage: () => 'The login has ended.',
  });
  const all = useSave<undefined, unknown>({
    send: (_, header) => api.DELETE('/api/v1/logins', { params: { header } }),
    onDone: () => signedOut('You are signed out on all devices.'),
  });
  return (
    <Panel
      title="Your logins"
      flush
      actions={
        <Button variant="default" loading={all.isPending} onClick={() => all.mutate(undefined)}>
          Sign out everywhere
        </Button>
      }
    >
      <QueryResult query={logins}>
        {({ items }) => (
          <Stack gap={0}>
            {(end.error ?? all.error) && <ErrorMessage error={(end.error ?? all.error) as Error} />}
            <Table
              label="Logins"
              rows={items}
              columns={[
                {
                  label: 'Browser',
                  cell: ({ agent, current }) => (
                    <b title={agent ?? undefined}>
                      {browserOf(agent)}
                      {current && <span className="dim"> (this one)</span>}
                    </b>
                  ),
                },
                { label: 'IP address', cell: ({ address }) => address ?? null },
                { label: 'Signed in', cell: ({ created_at }) => <RelativeTime time={created_at} /> },
                { label: 'Last used', cell: ({ used_at }) => <RelativeTime time={used_at} /> },
                { label: 'Ends', cell: ({ expires_at }) => <RelativeTime time={expires_at} /> },
                {
                  label: '',
                  align: 'right',
                  cell: ({ id, current }) =>
                    current ? null : (
                      <RowButton of="this login" onClick={() => end.mutate(id)}>
                        End
                      </RowButton>
                    ),
                },
              ]}
            />
          </Stack>
        )}
      </QueryResult>
    </Panel>
  );
}
