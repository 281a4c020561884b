import { Anchor } from '@mantine/core';
import { Problem, UNREACHABLE } from '../api/client';
import { useAccount } from '../auth/login';
import { Callout, withCode } from './Callout';
import { ShortId } from './CopyIcon';

export function ErrorMessage({ error, again }: { error: Error; again?: () => void }) {
  const problem = error instanceof Problem ? error : null;
  const account = useAccount();
  const isStaff = account !== null && account.customer === undefined;
  // These messages are written for buyers, so they are shown without additions.
  if (problem?.code === 'STRIPE_REFUSED') {
    return (
      <Callout tone="bad" alert>
        {problem.message}
      </Callout>
    );
  }
  // A refusal explains itself, so only staff see its code. Everybody needs the code of a failure to report it.
  // Without an answer there is no code.
  const showsCode = problem && problem !== UNREACHABLE && (isStaff || problem.status >= 500);
  return (
    <Callout
      tone={problem?.isTemporary ? 'warn' : 'bad'}
      title={problem ? (TITLES[problem.code] ?? (showsCode ? titleOf(problem) : undefined)) : 'This page has an error'}
      alert
    >
      {problem?.fields.length ? (
        <ul>
          {problem.fields.map(({ field, problem }) => (
            <li key={field + problem}>
              <b>{field}</b>: {withCode(problem)}
            </li>
          ))}
        </ul>
      ) : (
        <div>{withCode((problem && DETAILS[problem.code]) ?? error.message)}</div>
      )}
      {(showsCode || again) && (
        <div className="row">
          {showsCode && <span className="mono">{problem.code}</span>}
          {showsCode && problem.requestId && <ShortId value={problem.requestId} what="request id" />}
          {again && (
            <Anchor component="button" type="button" size="sm" c="inherit" td="underline" onClick={again}>
              Try again
            </Anchor>
          )}
        </div>
      )}
    </Callout>
  );
}

/** Texts for users that replace the API's `detail`, which is written for programs. */
const DETAILS: { [code: string]: string } = {
  NO_LEADER:
    'Nothing was changed. The cluster has no leader: either a new one is being elected, which takes a few seconds, or too many nodes are down. Until there is a leader, data can be neither changed nor shown.',
};

const TITLES: { [code: string]: string } = {
  UNREACHABLE: 'The server cannot be reached',
  NO_LEADER: 'The cluster has no leader',
  OVERLOADED: 'The server is overloaded',
  MEMORY_FULL: "The server's memory is full",
  OUTCOME_UNKNOWN: 'The result is unknown',
  FORBIDDEN: 'Your role does not allow this',
  INTERNAL: 'Server error',
  NOT_FOUND: 'Not found',
  SIGN_IN_REFUSED: 'Sign-in failed',
  INVITATION_INVALID: 'This link has expired or was already used',
};

function titleOf(problem: Problem): string {
  const words = problem.code.toLowerCase().replaceAll('_', ' ');
  return words[0]?.toUpperCase() + words.slice(1);
}
