// The signed-in account. An API token is kept in memory, and in the tab's session storage only on request.
import { useSyncExternalStore } from 'react';
import { BASE_PATH } from '../basePath';
import { discardAllDrafts } from '../drafts';
import { setVendorZone, vendorZone } from '../format/timeZone';

/** The body of `GET /api/v1/me`. */
export interface Account {
  kind: 'operator' | 'member' | 'token';
  id?: string;
  name: string;
  email?: string;
  role?: Role;
  /** The customer that a member belongs to. */
  customer?: string;
  /** Whether two-factor authentication is on. */
  totp?: boolean;
  /** Whether the person signs in by mailed link and has never chosen a password. */
  by_link_only?: boolean;
}

export type Role = 'owner' | 'operator' | 'support' | 'auditor' | 'member-admin' | 'member';

export type Login = { state: 'asking' } | { state: 'out'; notice?: string } | { state: 'in'; account: Account };

const STORAGE_KEY = `usher.token${BASE_PATH}`;
let bearer: string | null = sessionStorage.getItem(STORAGE_KEY);
let login: Login = { state: 'asking' };
let zoneAtSignIn = vendorZone();
const listeners = new Set<() => void>();

function setLogin(next: Login) {
  login = next;
  for (const listener of listeners) listener();
}

export const token = () => bearer;

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const useLogin = (): Login => useSyncExternalStore(subscribe, () => login);

/** The time zone as known at sign-in. It changes if the zone arrives late, so that the page renders its dates again. */
export const useZoneAtSignIn = () => useSyncExternalStore(subscribe, () => zoneAtSignIn);

/** The signed-in account. It is never null on pages that require a login. */
export function useAccount(): Account | null {
  const now = useLogin();
  return now.state === 'in' ? now.account : null;
}

/** The account's permissions, used to hide actions that the server would reject. */
export function usePermissions() {
  const role = useAccount()?.role;
  const is = (...roles: Role[]) => role !== undefined && roles.includes(role);
  return {
    /** May manage products, plans, customers and licenses. */
    sell: is('owner', 'operator'),
    /** May end sessions and create new license keys. */
    support: is('owner', 'operator', 'support', 'member-admin'),
    /** May extend the trial of one computer. */
    extendTrials: is('owner', 'operator', 'support'),
    exportData: is('owner', 'operator', 'support'),
    /** May manage named and borrowed seats. */
    assign: is('owner', 'operator', 'member-admin'),
    /** May change, cancel and pay subscriptions. */
    pay: is('owner', 'operator', 'member-admin'),
    /** May invite and manage people. */
    invite: is('owner', 'member-admin'),
    /** May manage API tokens, the cluster and settings. */
    administer: is('owner'),
  };
}

/** Reads the account again after a change. */
export async function refreshAccount() {
  const answer = await request('/me').catch(() => null);
  const account = answer?.ok && (await answer.json());
  if (account && login.state === 'in') setLogin({ state: 'in', account });
}

// An owner may have changed the role while the page was in the background.
addEventListener('focus', () => login.state === 'in' && refreshAccount());

async function request(path: string, init: RequestInit = {}, shown = bearer): Promise<Response> {
  const headers = new Headers(init.headers);
  if (shown) headers.set('authorization', `Bearer ${shown}`);
  if (init.body) headers.set('content-type', 'application/json');
  return fetch(`${BASE_PATH}/api/v1${path}`, { ...init, headers });
}

const ZONE_WAIT_MS = 1000;
const ZONE_RETRY_MS = 2000;

const requestTimeZone = () => request('/time-zone').catch(() => null);

/** Reads the vendor's time zone, and retries until the cluster answers. */
async function readTimeZone(requested = requestTimeZone()) {
  const answer = await requested;
  if (answer?.ok) {
    setVendorZone((await answer.json()).time_zone);
    zoneAtSignIn = vendorZone();
    for (const listener of listeners) listener();
  } else if (!answer || answer.status === 429 || answer.status >= 500) {
    setTimeout(() => login.state === 'in' && readTimeZone(), ZONE_RETRY_MS);
  }
}

/**
 * Signs in with the account in the response. Waits only briefly for the time zone, so that an operator can still sign
 * in to repair a broken cluster.
 */
async function enter(account: Response, zone?: Promise<Response | null>) {
  await Promise.race([readTimeZone(zone).catch(() => {}), new Promise((done) => setTimeout(done, ZONE_WAIT_MS))]);
  setLogin({ state: 'in', account: await account.json() });
}

/** Restores the login from the stored token or the cookie when the page loads. */
export async function restoreLogin(retries = 3): Promise<void> {
  const zone = requestTimeZone();
  const me = await request('/me').catch(() => null);
  if (me === null) {
    setLogin({ state: 'asking' });
    setTimeout(restoreLogin, 2000);
    return;
  }
  // During an election, a node cannot check the login yet.
  if (me.status >= 500 && retries > 0) return void setTimeout(() => restoreLogin(retries - 1), 500);
  if (me.ok) return enter(me, zone);
  bearer = null;
  setLogin({ state: 'out' });
}

/** Signs in with an API token. Returns the response if the server rejects it, otherwise null. */
export async function signInByToken(text: string, keep: boolean): Promise<Response | null> {
  const answer = await request('/me', {}, text);
  if (!answer.ok) return answer;
  bearer = text;
  if (keep) sessionStorage.setItem(STORAGE_KEY, text);
  await enter(answer);
  return null;
}

/** Signs in with a password. The login is an HttpOnly cookie. */
export async function signInByPassword(email: string, password: string, totp?: string): Promise<Response | null> {
  const answer = await request('/logins', { method: 'POST', body: JSON.stringify({ email, password, totp }) }, null);
  if (!answer.ok) return answer;
  await enter(answer);
  return null;
}

/**
 * Uses a set-up or invitation link and signs in with the new password. `owner` is needed only for the first owner: the server
 * knows everybody else's address and name.
 */
export async function setUp(
  secret: string,
  password: string,
  owner?: { email: string; name: string },
): Promise<Response | null> {
  const answer = await request(
    '/setup',
    { method: 'POST', body: JSON.stringify({ secret, password, ...owner }) },
    null,
  );
  if (!answer.ok) return answer;
  const { email }: Account = await answer.json();
  return signInByPassword(email ?? '', password);
}

export function signedOut(notice?: string) {
  if (login.state !== 'in') return;
  bearer = null;
  sessionStorage.removeItem(STORAGE_KEY);
  setLogin({ state: 'out', notice });
}

export async function signOut() {
  discardAllDrafts();
  if (!bearer) await request('/logins/current', { method: 'DELETE' }).catch(() => null);
  signedOut();
}
