// The vendor's settings.

import assert from 'node:assert/strict';
import { test } from '../fixtures.mjs';
import { clean, signIn, signInByPassword } from '../page.mjs';

test('the_sign_in_page_shows_the_branding', async ({ page, server, another }) => {
  await signIn(page, server.url, server.token, '/settings');
  await page.getByLabel('Name').fill('Hopper Software');
  await page.getByRole('textbox', { name: 'Colour' }).fill('#5b4bc4');
  await page.getByLabel('Support').fill('help@hopper.example');
  // What was typed survives a reload.
  await page.reload();
  await page.getByText('Sign in to Hopper Software').waitFor();
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await page.getByText('The branding was saved.').waitFor();
  const theirs = await another();
  await theirs.goto(server.url);
  await theirs.getByRole('heading', { name: 'Sign in to Hopper Software' }).waitFor();
  await theirs.getByRole('link', { name: 'help@hopper.example' }).waitFor();
  const button = theirs.getByRole('button', { name: 'Sign in', exact: true });
  assert.equal(await button.evaluate((node) => getComputedStyle(node).backgroundColor), 'rgb(91, 75, 196)');
  await clean(theirs);
  await theirs.getByRole('button', { name: 'Forgot your password?' }).click();
  await theirs.getByText('Ask your team admin or help@hopper.example for a link').waitFor();
  await clean(theirs);
});

test('history_retention_shows_what_it_deletes', async ({ page, server }) => {
  await signIn(page, server.url, server.token, '/settings');
  const kept = page.getByRole('group', { name: 'Sessions, refusals and sign-ins' });
  await kept.getByText('Nothing is deleted.').waitFor();
  await kept.getByRole('switch').click();
  const days = kept.getByRole('textbox', { name: 'Sessions, refusals and sign-ins: days' });
  await days.fill('5');
  await page.getByRole('button', { name: 'Save history retention' }).click();
  await kept.getByText('Enter 7 to 36,500 days.').waitFor();
  await days.fill('30');
  await kept.getByText(/^Nothing is that old yet\. The first deletion is around /).waitFor();
  await clean(page);
  await page.getByRole('button', { name: 'Save history retention' }).click();
  await page.getByText('History retention was saved.').waitFor();
  await page.getByText(/^Nothing is deleted until /).waitFor();
  const { session_days, usage_days } = await server.call('GET', '/retention');
  assert.deepEqual([session_days, usage_days], [30, null]);
});

test('settings_are_read_only_without_permission', async ({ page, server }) => {
  await server.call('POST', '/identity-providers', {
    name: 'Read only',
    kind: 'google',
    client_id: '4711',
    client_secret: 'never-shown',
  });
  const reader = await server.person('rae@example.com', 'Rae', 'support');
  await signInByPassword(page, server.url, reader, '/settings');
  await page.getByRole('row', { name: /Read only/ }).waitFor();
  assert.equal(await page.getByRole('button', { name: /^Add a provider|^More about|^Save/ }).count(), 0);
});
