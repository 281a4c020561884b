// Keyboard-only use of the customer portal and of pages without login.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from '../fixtures.mjs';
import { focused, tabTo, walk } from '../keyboard.mjs';
import { settled, signInByPassword, takesFocus } from '../page.mjs';

const PASSWORD = 'a sentence that is long';

/** The address that `usher login` opens, for a program that listens at `port`. */
const allow = (port) => `/allow?port=${port}&state=${'0'.repeat(32)}&challenge=${'A'.repeat(43)}`;

async function walkAt(page, address) {
  // A new fragment alone does not reload the page.
  if (page.url().split('#')[0] === address.split('#')[0]) await page.goto('about:blank');
  await page.goto(address);
  await page.getByRole('heading', { level: 1 }).waitFor();
  await settled(page);
  return walk(page).catch((error) => {
    throw new Error(`${address}: ${error.message}`);
  });
}

test('tab_reaches_every_control_in_the_portal_and_without_login', async ({ page, server, another }) => {
  const license = await server.sell({ product: 'Portico', customer: 'Portal Walkers', seats: 1 });
  await server.acquire(license.license_key, 'portal-desk');
  const refused = await server.acquire(license.license_key, 'portal-laptop', {}, 'SEAT_LIMIT_REACHED');
  const stranger = await another();
  const { link } = await server.call('POST', '/people', { email: 'pia@portal.example', name: 'Pia', role: 'support' });
  for (const address of [
    link,
    `${server.url}/setup`,
    refused.explanation_url.replace(/^.*(?=\/refused)/, server.url),
    `${server.url}/refused`,
  ])
    await walkAt(stranger, address);

  const boss = await server.person('paul@portal.example', 'Paul', 'member-admin', license.customer.id);
  await signInByPassword(page, server.url, boss);
  for (const path of [
    '/portal',
    `/portal/licenses/${license.id}`,
    '/portal/seats',
    '/portal/team',
    '/portal/help',
    '/account',
    allow(4711),
    '/allow',
  ]) {
    const names = await walkAt(page, server.url + path);
    assert.match(names[0], /Skip to content/);
  }
});

test('the_skip_link_skips_the_navigation', async ({ page, server }) => {
  const license = await server.sell({ product: 'Skipper', customer: 'Skippers Ltd', seats: 1 });
  const member = await server.person('skip@skippers.example', 'Skip', 'member', license.customer.id);
  await signInByPassword(page, server.url, member);
  await page.getByRole('link', { name: 'Skipper Team' }).waitFor();
  await tabTo(page, page.getByRole('link', { name: 'Skip to content' }));
  await page.keyboard.press('Enter');
  await page.waitForFunction(() => document.activeElement?.id === 'main');
  await page.keyboard.press('Tab');
  assert.equal(await focused(page), 'Skipper Team');
});

test('an_invited_person_signs_in_and_answers_usher_login_by_keyboard', async ({ page, server, after }) => {
  const kim = { email: 'kim@example.com', name: 'Kim', role: 'support' };
  const { link } = await server.call('POST', '/people', kim);
  await page.goto(link);
  await page.waitForFunction(() => document.activeElement?.type === 'password');
  await page.keyboard.type(PASSWORD);
  await page.keyboard.press('Tab');
  await page.keyboard.type(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Overview' }).waitFor();

  await tabTo(page, page.getByRole('button', { name: 'Account' }));
  await page.keyboard.press('Enter');
  await page.getByRole('menuitem', { name: 'Sign out' }).waitFor();
  await page.waitForFunction(() => document.activeElement?.textContent === 'Account');
  await page.keyboard.press('ArrowDown');
  await page.waitForFunction(() => document.activeElement?.textContent === 'Sign out');
  await page.keyboard.press('Enter');
  await page.waitForFunction(() => document.activeElement?.type === 'email');
  await page.keyboard.type(kim.email);
  await page.keyboard.press('Tab');
  await page.keyboard.type(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Overview' }).waitFor();

  const program = createServer((_, response) => response.end('heard')).listen(0, '127.0.0.1');
  await once(program, 'listening');
  after(() => program.close());
  await page.goto(server.url + allow(program.address().port));
  await page.getByTestId('short-code').getByText('-').waitFor();
  await tabTo(page, page.getByRole('button', { name: 'Deny' }));
  const heard = once(program, 'request');
  await page.keyboard.press('Enter');
  const [{ url }] = await heard;
  assert.match(url, /error=access_denied/);
});

test('a_team_admin_works_by_keyboard_and_keeps_the_focus', async ({ page, server }) => {
  const license = await server.sell({ product: 'Keyring', customer: 'Keyring & Co', seats: 2 });
  await server.acquire(license.license_key, 'ring-desk');
  await server.acquire(license.license_key, 'ring-laptop');
  const boss = await server.person('kay@keyring.example', 'Kay', 'member-admin', license.customer.id);
  await signInByPassword(page, server.url, boss);
  const dialog = page.getByRole('dialog');
  const secret = page.getByTestId('secret');
  const press = async (locator) => {
    await locator.waitFor();
    await tabTo(page, locator);
    await page.keyboard.press('Enter');
  };
  const atButton = (name) => page.waitForFunction((name) => document.activeElement?.textContent === name, name);

  await press(page.getByRole('link', { name: 'Keyring Team' }));
  const newKey = page.getByRole('button', { name: 'New key' });
  await press(newKey);
  await takesFocus(dialog);
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await atButton('New key');
  await page.keyboard.press('Enter');
  await press(dialog.getByRole('button', { name: 'Create new key' }));
  await secret.waitFor();
  await press(page.getByRole('button', { name: 'I have saved it' }));
  await secret.waitFor({ state: 'detached' });
  await atButton('New key');

  // The row disappears with its button, but the focus stays on the page.
  const free = page.getByRole('button', { name: 'Free the seat of ring-desk' });
  await press(free);
  await page.waitForFunction(() => document.activeElement?.tagName === 'INPUT');
  await page.keyboard.type('Left running');
  await page.keyboard.press('Enter');
  await free.waitFor({ state: 'detached' });
  await page.waitForFunction(() => document.getElementById('main').contains(document.activeElement));

  await press(page.getByRole('link', { name: 'Team' }));
  await press(page.getByRole('button', { name: 'Invite people' }));
  await page.waitForFunction(() => document.activeElement?.inputMode === 'email');
  await page.keyboard.type('new@keyring.example');
  await page.keyboard.press('Tab');
  await page.keyboard.type('New');
  await page.keyboard.press('Enter');
  await secret.waitFor();
  await press(page.getByRole('button', { name: 'I have saved it' }));
  await secret.waitFor({ state: 'detached' });
  await atButton('Invite people');

  await press(page.getByRole('button', { name: 'Account' }));
  await page.getByRole('menuitem', { name: 'Account' }).waitFor();
  await atButton('Account');
  await page.keyboard.press('Enter');
  await press(page.getByRole('button', { name: 'Create user token' }));
  await secret.waitFor();
  await press(page.getByRole('button', { name: 'I have saved it' }));
  await secret.waitFor({ state: 'detached' });
  await atButton('Create user token');
  for (const name of ['Change password', 'Turn on']) {
    await press(page.getByRole('button', { name }));
    await page.waitForFunction(() => document.activeElement?.type === 'password');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    await atButton(name);
  }
});
