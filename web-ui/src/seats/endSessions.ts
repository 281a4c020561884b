import { api, body, sendChange } from '../api/client';
import { readAll, type Session } from '../api/queries';

const ENDED = ['SESSION_NOT_FOUND', 'SESSION_RELEASED', 'SESSION_EXPIRED', 'SESSION_REVOKED'];

/** Ends sessions, and returns their number. A session that has already ended is not an error. */
export async function endSessions(sessions: Pick<Session, 'session'>[], reason: string) {
  for (const { session } of sessions) {
    const header = { 'Idempotency-Key': crypto.randomUUID() };
    const params = { path: { id: session }, header };
    const end = () => api.POST('/api/v1/sessions/{id}/revoke', { params, body: { reason } });
    await sendChange(end).catch((error) => {
      if (!ENDED.includes(error.code)) throw error;
    });
  }
  return { data: sessions.length, response: new Response() };
}

/** All live sessions of a license. */
export const readSessionsOf = (license: string) =>
  readAll((cursor) => body(api.GET('/api/v1/sessions', { params: { query: { license, limit: 200, cursor } } })));

/** Ends all live sessions of a license, except borrowed ones. */
export const endSessionsOf = async (license: string, reason: string) =>
  endSessions(
    (await readSessionsOf(license)).items.filter(({ borrowed_until }) => !borrowed_until),
    reason,
  );
