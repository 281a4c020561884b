// Typed calls to the API, and its errors.
import createClient from 'openapi-fetch';
import { refreshAccount, signedOut, token } from '../auth/login';
import { BASE_PATH } from '../basePath';
import type { components, paths } from './schema';

export type Schemas = components['schemas'];

export const api = createClient<paths>({ baseUrl: `${BASE_PATH}/` });

api.use({
  onRequest({ request }) {
    const bearer = token();
    if (bearer) request.headers.set('authorization', `Bearer ${bearer}`);
  },
  onResponse({ response }) {
    if (response.status === 401) signedOut('Your login has expired. Sign in again to continue.');
    if (response.status === 403) void refreshAccount();
  },
});

/** An API problem, or one that the client detects itself, such as UNREACHABLE. */
type ProblemBody = Partial<Omit<Schemas['Problem'], 'code'>> & { code: string; detail: string };

/** An error that the API reported, or that prevented an answer. */
export class Problem extends Error {
  readonly code: string;
  readonly status: number;
  readonly requestId?: string;
  /** In seconds. */
  readonly retryAfter: number;
  readonly fields: { field: string; problem: string }[];

  constructor(problem: ProblemBody) {
    super(problem.detail);
    this.code = problem.code;
    this.status = problem.status ?? 0;
    this.requestId = problem.request_id;
    this.retryAfter = problem.retry_after ?? 0;
    this.fields = problem.errors ?? [];
  }

  /** Whether a retry of the same call may succeed. */
  get isTemporary(): boolean {
    return (
      this.status >= 500 ||
      ['UNREACHABLE', 'NO_LEADER', 'OVERLOADED', 'OUTCOME_UNKNOWN', 'RATE_LIMITED'].includes(this.code)
    );
  }
}

export const UNREACHABLE = new Problem({
  code: 'UNREACHABLE',
  detail: 'The server does not respond. Check your connection, and try again in a moment.',
});

/** Reads the problem from an error response. */
export function readProblem(problem: unknown, status: number): Problem {
  if (problem && typeof problem === 'object' && 'code' in problem && 'detail' in problem) {
    return new Problem(problem as Schemas['Problem']);
  }
  return new Problem({
    code: 'UNREADABLE',
    status,
    detail: `The server responded with status ${status} and no explanation.`,
  });
}

/** Returns the body of a successful response; throws a Problem otherwise. */
export async function body<T>(answer: Promise<{ data?: T; error?: unknown; response: Response }>): Promise<T> {
  let got: Awaited<typeof answer>;
  try {
    got = await answer;
  } catch (error) {
    if (error instanceof TypeError) throw UNREACHABLE;
    throw error;
  }
  if (got.response.ok) return got.data as T;
  throw readProblem(got.error, got.response.status);
}

/** Fails unless the page's own node responds. */
export const checkServed = () => body(api.GET('/api/v1/branding'));

/** A reload while the node is down would lose the page, and with it the links to the other nodes. */
export const reloadIfServed = () =>
  checkServed().then(
    () => location.reload(),
    () => {},
  );

const PAUSES_MS = [300, 800, 1500, 2500];

/** A rate limit that lasts longer than this many seconds outlasts all pauses. */
const RETRY_AFTER_MAX = 10;

/** Sends a change and retries temporary errors. The idempotency key ensures that it is applied once. */
export async function sendChange<T>(
  send: () => Promise<{ data?: T; error?: unknown; response: Response }>,
): Promise<T> {
  for (const pause of PAUSES_MS) {
    try {
      return await body(send());
    } catch (error) {
      if (!(error instanceof Problem && error.isTemporary)) throw error;
      if (error.code === 'RATE_LIMITED' && error.retryAfter > RETRY_AFTER_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, pause));
    }
  }
  return body(send());
}
