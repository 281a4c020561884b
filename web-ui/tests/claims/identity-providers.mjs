// Identity providers: sign-in, and seats for their users.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { finalAnswer } from '../api.mjs';
import { test } from '../fixtures.mjs';
import { clean, signIn } from '../page.mjs';
import { logIn, startKnown, startProvider } from '../provider.mjs';

test('an_identity_provider_is_added_used_and_removed', async ({ page, server, another, after }) => {
  const provider = await startProvider(server, after);
  await server.call('POST', '/people', { email: 'fay@example.com', name: 'Fay', role: 'support' });
  await signIn(page, server.url, server.token, '/settings');
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Add a provider' }).click();
  await dialog.getByText('OpenID Connect', { exact: true }).click();
  assert.equal(await page.getByTestId('callback').textContent(), `${server.url}/api/v1/sign-in/callback`);
  await dialog.getByLabel('Name').fill('Company ID');
  await dialog.getByLabel('Issuer').fill('http://id.example.com');
  await dialog.getByLabel('Client id').fill('usher');
  await dialog.getByRole('textbox', { name: 'Client secret' }).fill('secret-of-usher');
  await dialog.getByRole('button', { name: 'Add provider' }).click();
  // A field's error is shown at the field only.
  await dialog.getByText(/id\.example\.com.* is neither an https:\/\/ address/).waitFor();
  assert.equal(await dialog.getByLabel('Issuer').getAttribute('aria-invalid'), 'true');
  assert.equal(await dialog.getByRole('alert').count(), 0);
  await clean(page);
  await dialog.getByLabel('Issuer').fill(provider.issuer);
  await dialog.getByRole('switch', { name: 'Accept its tokens when an application requests a seat' }).check();
  await dialog.getByRole('button', { name: 'Add provider' }).click();
  await dialog.getByText(/say what the tokens must be for/).waitFor();
  await dialog.getByLabel('Audience').fill('studio');
  await dialog.getByLabel('Pinned keys').fill('{"keys": [{"kty": "oct", "k": "c2VjcmV0"}]}');
  await dialog.getByRole('button', { name: 'Add provider' }).click();
  await dialog.getByText(/send only public keys/).waitFor();
  await dialog.getByLabel('Pinned keys').fill('');
  await dialog.getByRole('button', { name: 'Add provider' }).click();
  const row = page.getByRole('row', { name: /Company ID/ });
  await row.getByText('audience studio').waitFor();
  await clean(page);

  const theirs = await another();
  await logIn(theirs, `${server.url}/licenses`, 'fay', 'Company ID');
  await theirs.getByRole('heading', { name: 'Licenses' }).waitFor();

  await page.getByRole('button', { name: 'More about Company ID' }).click();
  await page.getByRole('menuitem', { name: 'Edit' }).click();
  assert.equal(await dialog.getByRole('textbox', { name: 'Client secret' }).inputValue(), '', 'a secret is not shown');
  await dialog.getByText('Stored, and never shown').waitFor();
  await dialog.getByLabel('Name').fill('House ID');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('row', { name: /House ID/ }).waitFor();

  await page.goto(`${server.url}/people`);
  await page
    .getByRole('row', { name: /fay@example.com/ })
    .getByText('active')
    .waitFor();
  await page.goto(`${server.url}/settings`);
  await page.getByRole('button', { name: 'More about House ID' }).click();
  await page.getByRole('menuitem', { name: 'Remove' }).click();
  await dialog.getByText('1 person can no longer sign in').waitFor();
  await dialog.getByText('fay@example.com').waitFor();
  await clean(page);
  await dialog.getByRole('button', { name: 'Remove provider' }).click();
  await page.getByText('No identity providers').waitFor();
  await theirs.reload();
  await theirs.getByRole('heading', { name: /^Sign in to/ }).waitFor();
  assert.equal(await theirs.getByRole('link', { name: /^Continue with/ }).count(), 0);
});

test('signing_in_with_a_provider_returns_to_the_requested_page', async ({ page, server, after }) => {
  await startKnown(server, after);
  await server.call('POST', '/people', { email: 'cleo@example.com', name: 'Cleo', role: 'auditor' });
  await page.goto(`${server.url}/licenses`);
  await page.getByRole('link', { name: 'Continue with Example ID' }).waitFor();
  await logIn(page, `${server.url}/licenses`, 'cleo');
  await page.getByRole('heading', { name: 'Licenses' }).waitFor();
  assert.equal(page.url(), `${server.url}/licenses`);
  const cookies = await page.context().cookies(server.url);
  const [login] = cookies.filter(({ name }) => name === 'usher_login');
  assert.deepEqual([login.httpOnly, login.sameSite], [true, 'Strict']);
  assert.equal(cookies.filter(({ name }) => name === 'usher_sign_in').length, 0);
  await page.getByRole('button', { name: 'Account' }).click();
  await page.getByText('cleo@example.com').waitFor();
  await page.getByRole('menuitem', { name: 'Sign out' }).click();
  await page.getByRole('link', { name: 'Continue with Example ID' }).waitFor();
});

test('unknown_users_get_an_error', async ({ page, server, after }) => {
  await startKnown(server, after);
  await logIn(page, `${server.url}/licenses`, 'nobody');
  await page.getByRole('alert').getByText('No account here has this e-mail address').waitFor();
  await page.waitForURL(`${server.url}/`);
  await clean(page);
});

test('an_unverified_address_cannot_sign_in', async ({ page, server, after }) => {
  await startKnown(server, after);
  await logIn(page, server.url, 'unverified');
  await page.getByRole('alert').getByText('Verify it there').waitFor();
});

test('seats_by_user_survive_a_key_change_of_the_provider', async ({ cluster, after }) => {
  const provider = await startKnown(cluster, after);
  const terms = { seats: 1, holder: 'user', sessions_per_holder_max: 1000 };
  const { license_key } = await cluster.sell({ product: 'Named', plan: 'By user', customer: 'Named users', ...terms });
  const acquire = async ({ api }, jwt_token) => {
    const body = { license_key, hardware_id: `machine-${randomUUID()}`, request_id: randomUUID(), jwt_token };
    const answer = await finalAnswer('POST', `${api}/api/v1/licenses/acquire`, body);
    const said = await answer.json();
    return said.code ?? said.seats.in_use;
  };
  const onEach = (token) => Promise.all(cluster.nodes.map((node) => acquire(node, token)));
  const first = await provider.idToken('cleo');
  assert.deepEqual(await onEach(first), [1, 1, 1], 'one seat for one user on three machines');
  assert.equal(await acquire(cluster.nodes[0]), 'USER_REQUIRED');
  assert.equal(await acquire(cluster.nodes[0], await provider.idToken('dora')), 'SEAT_LIMIT_REACHED');
  await provider.changeKeys();
  const second = await provider.idToken('cleo');
  // The server looks for an unknown key at most every ten seconds.
  const deadline = Date.now() + 30_000;
  let answers = [];
  do {
    await new Promise((resolve) => setTimeout(resolve, 500));
    answers = await onEach(second);
  } while (answers.some((answer) => answer !== 1) && Date.now() < deadline);
  assert.deepEqual(answers, [1, 1, 1], 'the new key is found');
  assert.deepEqual(await onEach(first), Array(3).fill('TOKEN_INVALID'), 'the old one is out');
});
