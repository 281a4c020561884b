// Confirms an action on a person.
import { Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api, type Schemas } from '../api/client';
import { type Customer, type Person, queries } from '../api/queries';
import { useAccount } from '../auth/login';
import { Callout } from '../ui/Callout';
import { SaveDialog } from '../ui/SaveDialog';
import { StoppingTokens, useStoppingTokens } from './StoppingTokens';

type PersonWithLink = Schemas['PersonWithLink'];

export type Question = 'link' | 'totp' | 'logins' | 'disable' | 'enable' | 'remove';

const QUESTIONS: { [ask in Question]: { title: string; submit: string; done: string; text: string } } = {
  link: {
    title: 'New link for',
    submit: 'Create link',
    done: 'New link for',
    text: 'They choose a new password with this link. Their current password works until then. Older links stop working.',
  },
  totp: {
    title: 'Turn off two-factor authentication of',
    submit: 'Turn off',
    done: 'Two-factor authentication is off for',
    text: 'Use this if they lost their authenticator. They sign in with the password only, until they turn it on again.',
  },
  logins: {
    title: 'Sign out',
    submit: 'Sign out everywhere',
    done: 'Signed out on all devices:',
    text: 'They are signed out on all devices and can sign in again.',
  },
  disable: {
    title: 'Disable',
    submit: 'Disable',
    done: 'Disabled:',
    text: 'They are signed out on all devices and cannot sign in until you enable them again.',
  },
  enable: {
    title: 'Enable',
    submit: 'Enable',
    done: 'Enabled:',
    text: 'They get their access back as before, including any API tokens that their role covers. Old invitation links stay invalid.',
  },
  remove: {
    title: 'Remove',
    submit: 'Remove',
    done: 'Removed:',
    text: 'They are signed out on all devices and their account is deleted. The activity log keeps what they did.',
  },
};

export function PersonActionDialog(props: {
  person: Person;
  ask: Question;
  onClose: () => void;
  onLink: (invited: PersonWithLink) => void;
  /** Called when the person has lost access, but the customer's mails still go to their address. */
  onContactLeft: (customer: Customer) => void;
}) {
  const { person, ask } = props;
  const { title, submit, done, text } = QUESTIONS[ask];
  const losesAccess = ask === 'disable' || ask === 'remove';
  const isMember = losesAccess && Boolean(person.customer);
  const team = useQuery({ ...queries.customer(person.customer ?? ''), enabled: isMember });
  const isContact = isMember && team.data?.email?.toLowerCase() === person.email.toLowerCase();
  const stopping = useStoppingTokens(person, losesAccess);
  return (
    <SaveDialog
      title={`${title} ${person.name}`}
      submit={submit}
      danger={['remove', 'disable', 'totp'].includes(ask)}
      waits={team.isLoading || stopping.isLoading}
      send={(_, header) => {
        const params = { path: { id: person.id }, header };
        const change = (body: { totp?: boolean; disabled?: boolean }) =>
          api.PATCH('/api/v1/people/{id}', { params, body: { ...body, if_version: person.version } });
        switch (ask) {
          case 'link':
            return api.POST('/api/v1/people/{id}/invitation', { params });
          case 'totp':
            return change({ totp: false });
          case 'logins':
            return api.DELETE('/api/v1/people/{id}/logins', { params });
          case 'remove':
            return api.DELETE('/api/v1/people/{id}', { params });
          default:
            return change({ disabled: ask === 'disable' });
        }
      }}
      successMessage={ask === 'link' ? undefined : () => `${done} ${person.name}.`}
      onDone={(output) => {
        props.onClose();
        if (ask === 'link') props.onLink(output as PersonWithLink);
        if (isContact && team.data) props.onContactLeft(team.data);
      }}
      onClose={props.onClose}
    >
      <Text size="sm">{text}</Text>
      <StoppingTokens {...stopping} />
      {losesAccess && <Stays person={person} />}
      {isContact && (
        <Callout tone="warn" title={`${person.name} keeps getting the company's mails`}>
          Keys and notices about payments go to {person.email}. You can choose a new address in the next step.
        </Callout>
      )}
    </SaveDialog>
  );
}

/** Explains what keeps running after a person is removed, and where to end it. */
function Stays({ person: { email, customer } }: { person: Person }) {
  const isTeam = useAccount()?.customer !== undefined;
  return (
    <Text size="sm">
      Applications that they left running keep their seats, and a named seat stays assigned to {email}. End the sessions
      under {isTeam ? <Link to="/portal/seats">Live seats</Link> : <Link to="/seats">Live seats</Link>}; remove the
      named seat on the page of its license, under {isTeam && <Link to="/portal">My licenses</Link>}
      {!isTeam && !customer && <Link to="/licenses">Licenses</Link>}
      {!isTeam && customer && (
        <Link to="/customers/$id" params={{ id: customer }}>
          their customer
        </Link>
      )}
      .
    </Text>
  );
}
