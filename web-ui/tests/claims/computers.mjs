// Plans and licenses whose seats are activated computers, and the further dates of licenses.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from '../fixtures.mjs';
import { appears, clean, pick, signIn, signInByPassword } from '../page.mjs';

const DAY = 86_400;

test('a_plan_is_chosen_by_its_picture_and_staff_extend_one_trial', async ({ page, server }) => {
  const { product, customer } = await server.sell({ product: 'Studio', customer: 'Hopper' });
  await signIn(page, server.url, server.token, `/products/${product.id}?dialog=plan`);
  const dialog = page.getByRole('dialog');
  const create = async (name) => {
    await dialog.getByLabel('Name').fill(name);
    await dialog.getByRole('button', { name: 'Create plan' }).click();
    await dialog.waitFor({ state: 'detached' });
    return server.call('GET', `/plans/studio:${name.toLowerCase()}`);
  };
  await dialog.getByRole('radio', { name: 'Per computer' }).click();
  assert.equal(await dialog.getByLabel('One seat for').count(), 0);
  await dialog.getByLabel('Forever').check();
  await dialog.getByText('--endless --product studio').waitFor();
  await clean(page);
  await dialog.getByLabel('Forever').uncheck();
  await dialog.getByLabel('Works offline for').fill('365');
  await dialog.getByRole('button', { name: 'Make unlimited' }).click();
  const home = await create('Home');
  assert.deepEqual([home.seat, home.seats, home.activation.offline_for_seconds], ['activation', 10_000_000, 365 * DAY]);
  await page.getByRole('cell', { name: 'unlimited' }).waitFor();

  await page.getByRole('button', { name: 'New plan' }).click();
  await dialog.getByRole('radio', { name: 'Trial' }).click();
  await dialog.getByRole('button', { name: 'Advanced' }).click();
  await dialog.getByLabel('Allow containers').check();
  const trial = await create('Trial');
  assert.equal(trial.activation.trial_seconds, 14 * DAY);

  const { trial_license: id, trial_key: license_key } = trial;
  await page.getByLabel('Example: Python').getByText(license_key).waitFor();
  for (const name of ['desk', 'laptop']) await server.acquire(license_key, name);
  await page.goto(`${server.url}/licenses/${id}`);
  await page.getByRole('button', { name: 'Extend desk' }).waitFor();
  await page.getByLabel('Find a computer').fill('lap');
  await page.getByRole('button', { name: 'Extend desk' }).waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Extend laptop' }).click();
  const lastDay = new Date(Date.now() + 40 * DAY * 1000).toISOString().slice(0, 10);
  await dialog.getByLabel('Last day').fill(lastDay);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.waitFor({ state: 'detached' });
  const { items } = await server.call('GET', `/licenses/${id}/activations`);
  const extended = items.filter(({ trial_ends_at }) => trial_ends_at.startsWith(lastDay)).map(({ name }) => name);
  assert.deepEqual(extended, ['laptop']);
  await appears(page.getByText('2 trials started, 0 converted'));
  await appears(page.getByText(/Trial of a computer extended: until \d+ \w+ \d{4}.*laptop/));

  await page.goto(`${server.url}/products/${home.product}`);
  await page.getByRole('button', { name: 'Archive Home' }).click();
  await dialog.getByRole('button', { name: 'Archive' }).click();
  await page.getByRole('row', { name: /Home.*Archived/ }).waitFor();
  await page.goto(`${server.url}/customers/${customer.id}?dialog=license`);
  await dialog.getByLabel('Plan').first().click();
  await page.getByRole('option').first().waitFor();
  assert.equal(await page.getByRole('option', { name: /^(Home|Trial)$/ }).count(), 0);
});

test('a_team_admin_activates_and_returns_a_computer_without_a_network', async ({ page, server }) => {
  const terms = { seats: 1, seat: 'activation', allow_chosen_fingerprints: true };
  const { id, license_key, customer } = await server.sell({ product: 'Survey', customer: 'Fieldwork', ...terms });
  const env = {
    ...process.env,
    USHER_LICENSE_KEY: license_key,
    USHER_ROOT: server.root,
    USHER_STATE_DIR: join(server.dir, 'laptop'),
    USHER_FINGERPRINT: 'field-laptop',
  };
  const laptop = (...step) =>
    execFileSync(process.env.PYTHON ?? 'python3', ['-m', 'usher_client', 'borrow', ...step], { env, stdio: 'pipe' });
  const admin = await server.person('fay@fieldwork.example', 'Fay', 'member-admin', customer.id);
  await signInByPassword(page, server.url, admin, `/portal/licenses/${id}`);
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Activate a computer without a network' }).click();
  const dataTransfer = await page.evaluateHandle(
    (text) => {
      const dragged = new DataTransfer();
      dragged.items.add(new File([text], 'request.txt'));
      return dragged;
    },
    `${laptop('request')}`,
  );
  await dialog.getByLabel('Request of the computer').dispatchEvent('drop', { dataTransfer });
  await dialog.getByText(/^borrow_/).waitFor();
  const submit = dialog.getByRole('button', { name: 'Activate and download' });
  const [file] = await Promise.all([page.waitForEvent('download'), submit.click()]);
  laptop('import', await file.path());
  await page.getByRole('cell', { name: 'Has no network' }).waitFor();

  await page.getByRole('button', { name: 'Enter a return code' }).click();
  await dialog.getByLabel('Return code').fill(`${laptop('return')}`);
  await dialog.getByRole('button', { name: 'Deactivate' }).click();
  await page.getByText('No computers yet').waitFor();
});

test('a_license_has_a_term_a_late_period_and_large_entitlements', async ({ page, server }) => {
  const { id, customer } = await server.sell({ product: 'Atlas', plan: 'Yearly', customer: 'Hopper' });
  await signIn(page, server.url, server.token, `/customers/${customer.id}`);
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'New license' }).first().click();
  await pick(page, 'Plan', 'Yearly');
  await dialog.getByRole('button', { name: 'Term, late period and updates' }).click();
  await dialog.getByLabel('Term', { exact: true }).fill('365');
  await dialog.getByLabel('Counted from').selectOption('first_use');
  await dialog.getByLabel('Late period').fill('14');
  await dialog.getByLabel('Updates until').fill('2041-01-31');
  await dialog.getByRole('button', { name: 'Create license' }).click();
  await page.getByTestId('secret').waitFor();
  await page.goto(`${server.url}/licenses`);
  await page.getByText('365 days after first use').waitFor();
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'CSV' }).click()]);
  assert.match(
    readFileSync(await file.path(), 'utf8'),
    /,First use term,Late,Updates until\r\n.*,365d,14d,2041-01-31\r\n/s,
  );

  await server.call('POST', `/licenses/${id}/extend`, { expires_at: new Date(Date.now() + 1000) });
  await page.goto(`${server.url}/licenses/${id}?dialog=dates`);
  await dialog.getByLabel('Late period').fill('7');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await appears(page.getByText('overdue', { exact: true }));

  await page.getByRole('button', { name: 'Plan and seats' }).click();
  await dialog.getByLabel('Entitlements').fill(Array.from({ length: 70 }, (_, n) => `feature_${n}`).join('\n'));
  await dialog.getByRole('button', { name: 'Save' }).click();
  await dialog.getByRole('button', { name: 'Save anyway' }).click();
  await page.getByRole('term').getByText('feature_69').waitFor();
});
