import { expect, test } from 'vitest';
import { offlineText } from './plan';

test('a plan says what happens to an app without a connection', () => {
  expect(offlineText({ offline: 'strict', grace_seconds: 0, offline_start: false })).toBe('App stops');
  expect(offlineText({ offline: 'lenient', grace_seconds: 86_400, offline_start: true })).toBe(
    'App runs and starts offline for 1 day, seat is free for others',
  );
  expect(offlineText({ offline: 'lenient', grace_seconds: 86_400, offline_start: false })).toBe(
    'App runs on for 1 day, seat is free for others',
  );
});

test('a named seat is not free for others while its app is offline', () => {
  const plan = { offline: 'lenient', grace_seconds: 86_400, holder: 'named_user' } as const;
  expect(offlineText({ ...plan, offline_start: false })).toBe('App runs on for 1 day');
  expect(offlineText({ ...plan, offline_start: true })).toBe('App runs and starts offline for 1 day');
});
