// The mailed sign-in link leads here. Only the button redeems the link, so a mail scanner that opens the page does not
// use it up.
import { Button, Checkbox, Stack, Text, TextInput } from '@mantine/core';
import { useMutation, useQuery } from '@tanstack/react-query';
import { Link, useLocation, useSearch } from '@tanstack/react-router';
import { type FormEvent, useState } from 'react';
import { api, body, Problem, type Schemas } from '../api/client';
import { SERVER_URL } from '../basePath';
import { dateText } from '../format/time';
import { OneTimeCode } from '../shell/OneTimeCode';
import { SignedOutLayout } from '../shell/SignedOutLayout';
import { Callout } from '../ui/Callout';
import { Panel } from '../ui/PageLayout';
import { QueryResult } from '../ui/QueryResult';

const hasEnded = (error: unknown) =>
  error instanceof Problem &&
  (error.code === 'INVITATION_INVALID' || error.fields.some(({ field }) => field === 'secret'));

export function Page() {
  const secret = useLocation().hash;
  const link = useQuery({
    queryKey: ['sign-in-link', secret],
    queryFn: () => body(api.POST('/api/v1/sign-in/link/preview', { body: { secret } })),
    staleTime: 'static',
  });
  return (
    <SignedOutLayout title={(vendor) => `Sign in to ${vendor}`}>
      {hasEnded(link.error) ? (
        <Ended />
      ) : (
        <QueryResult query={link}>{(link) => <Confirm key={secret} secret={secret} link={link} />}</QueryResult>
      )}
    </SignedOutLayout>
  );
}

function Ended() {
  return (
    <Stack gap="sm">
      <Callout tone="warn" title="This link has expired or was already used" alert>
        A link works once, for 15 minutes. Ask for a new one on the sign-in page.
      </Callout>
      <Button component={Link} to="/portal" variant="default" size="sm">
        Back to sign-in
      </Button>
    </Stack>
  );
}

type Preview = Schemas['SignInLinkPreview'];

const offered = (link: Preview) => (link.opens ? [link.account, ...link.purchases] : link.purchases);
const licensesText = ({ licenses }: Preview['account']) => licenses.join(', ') || 'the account';
const originText = ({ name, created_at }: Preview['account']) => `${name}, ${dateText(created_at)}`;

function Confirm({ secret, link }: { secret: string; link: Preview }) {
  const { email, signs_in, leaves_team, opens, purchases } = link;
  const mustChoose = opens && purchases.length > 0;
  const { redeemed } = useSearch({ from: '/sign-in-link' });
  const [code, setCode] = useState('');
  const [chosen, setChosen] = useState(
    offered(link).flatMap(({ id }) => (id === redeemed && purchases.length > 0 ? id : [])),
  );
  const [name, setName] = useState('');
  const [leaves, setLeaves] = useState(false);
  const finish = useMutation<unknown, Problem>({
    mutationFn: async () => {
      const account = mustChoose ? offered(link).find(({ id }) => chosen.includes(id))?.id : undefined;
      const added = chosen.filter((id) => id !== account);
      const claim = { secret, purchases: added, account: account ?? link.account.id };
      if (added.length > 0) await body(api.POST('/api/v1/sign-in/link/claim', { body: claim }));
      const login = {
        secret,
        account,
        totp: code.trim() || undefined,
        leave_team: leaves || undefined,
        name: name.trim() || undefined,
      };
      if (signs_in) await body(api.POST('/api/v1/sign-in/link/finish', { body: login }));
    },
    onSuccess: () => location.replace(SERVER_URL + link.return_to),
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    finish.mutate();
  };
  if (hasEnded(finish.error)) return <Ended />;
  return (
    <Panel>
      <form onSubmit={submit}>
        <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
          {redeemed && <Callout>Your key is redeemed.</Callout>}
          <Text size="sm">
            {signs_in ? 'You are signing in as' : 'This link does not replace your usual sign-in as'} <b>{email}</b>.
          </Text>
          {leaves_team && (
            <Checkbox
              label={`Leave the team of ${leaves_team}`}
              description="It has added your address. An address has one account, so you must leave it to open your own licenses."
              checked={leaves}
              onChange={(event) => setLeaves(event.currentTarget.checked)}
            />
          )}
          {opens && !mustChoose && !redeemed && (
            <Text size="sm">
              This opens {licensesText(link.account)} of {originText(link.account)}. If you do not know it, close this
              page.
            </Text>
          )}
          {purchases.length > 0 && <Purchases link={link} chosen={chosen} onChange={setChosen} />}
          {opens && (
            <TextInput
              label="Your name (optional)"
              description="People whom you invite see it."
              autoComplete="name"
              maxLength={100}
              value={name}
              onChange={(event) => setName(event.currentTarget.value)}
            />
          )}
          <OneTimeCode error={finish.error} value={code} onChange={setCode} />
          <Button
            type="submit"
            size="sm"
            variant="filled"
            disabled={(Boolean(leaves_team) && !leaves) || (mustChoose && chosen.length === 0)}
            loading={finish.isPending || finish.isSuccess}
          >
            {signs_in ? 'Sign in' : 'Continue'}
          </Button>
        </Stack>
      </form>
    </Panel>
  );
}

function Purchases({ link, chosen, onChange }: { link: Preview; chosen: string[]; onChange: (ids: string[]) => void }) {
  const admins = link.other_admins.length > 0 ? ` Its admins then manage them: ${link.other_admins.join(', ')}.` : '';
  return (
    <Checkbox.Group
      label={link.opens ? 'Which purchases are yours?' : `Add purchases to the account of ${link.account.name}`}
      description={`They were made with your address. Choose only those that you know.${admins}`}
      value={chosen}
      onChange={onChange}
    >
      <Stack gap="xs" my="xs">
        {offered(link).map((each) => (
          <Checkbox
            key={each.id}
            value={each.id}
            label={each.licenses.join(', ') || 'No license'}
            description={originText(each)}
          />
        ))}
      </Stack>
    </Checkbox.Group>
  );
}
