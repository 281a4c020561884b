import { expect, test } from 'vitest';
import type { Record } from '../api/queries';
import { recordText } from './audit';
import { changesLine } from './changes';

test('a session that no person ended is not called ended manually', () => {
  const ended = (actor: string) => recordText({ event: 'ended', cause: 'revoked', actor } as Record);
  expect([ended('per_1'), ended('system')]).toEqual(['Session ended manually', 'Session ended automatically']);
});

test('a new end claims no change that the record does not show', () => {
  const changes = (before?: string) => [{ field: 'expires_at', before, after: '2027-04-06T10:30:00Z' }];
  const moved = (before?: string) =>
    ({ event: 'changed', command: 'extend_license', changes: changes(before) }) as Record;
  expect(recordText(moved())).toBe('License end date set');
  expect(changesLine(moved('2027-04-06T10:00:00Z'))).toMatch(/10:00:00 UTC → 6 Apr 2027.*10:30:00 UTC$/);
});
