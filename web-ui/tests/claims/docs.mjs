// The manual that every node serves.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { test } from '../fixtures.mjs';
import { clean } from '../page.mjs';
import { behindProxy } from '../proxy.mjs';

test('the_manual_works_without_a_login_below_a_base_path', async ({ page, after }) => {
  const { url } = await behindProxy(after);
  const requested = [];
  page.on('request', (request) => requested.push(request.url()));
  await page.goto(`${url}/docs`);
  await page.getByRole('main').getByRole('link', { name: 'Air gap' }).click();
  await page.getByRole('main').getByRole('link', { name: 'seal the keys' }).click();
  await page.waitForURL(`${url}/docs/sealing.html#a-systemd-credential`);
  assert.equal(await page.locator(':target').textContent(), 'A systemd credential');
  await page.keyboard.press('/');
  await page.keyboard.type('choose a licensing model\n');
  await page.waitForURL(`${url}/docs/choose-a-model.html`);
  await page
    .getByRole('main')
    .getByRole('img')
    .evaluate((picture) => picture.decode());
  assert.ok(
    requested.every((address) => address.startsWith(`${url}/`)),
    requested.join(' '),
  );
});

test('every_link_picture_and_old_address_of_the_manual_leads_to_its_target', async ({ page, server }) => {
  const released = readFileSync(join(import.meta.dirname, '../files/released-docs.txt'), 'utf8');
  const addresses = new Set(['index.html', ...released.trim().split('\n')]);
  const [files, missing] = [new Map(), []];
  for (const address of addresses) {
    const [name, anchor] = address.split('#');
    if (!files.has(name)) {
      const answer = await page.request.get(`${server.url}/docs/${name}`);
      assert.equal(answer.status(), 200, name);
      files.set(name, await answer.text());
      const links = /(?:href="|src="|:&quot;)([\w/-]+\.(?:html|svg|webp)[^"&]*)/g;
      for (const [, linked] of files.get(name).matchAll(links)) addresses.add(linked);
    }
    const isThere = [`id="${anchor}"`, `&quot;#${anchor}&quot;:`].some((mark) => files.get(name).includes(mark));
    if (anchor && !isThere) missing.push(address);
  }
  assert.deepEqual(missing, []);
  await page.goto(`${server.url}/docs/plans.html#offline-modes`);
  await page.waitForURL('**/seats.html#offline-modes');
  const plain = await page.request.get(`${server.url}/docs/`, { headers: { 'accept-encoding': 'identity' } });
  assert.equal(plain.status(), 406);
});

test('the_search_has_the_answer_among_its_first_three_results', async ({ page, server }) => {
  await page.goto(`${server.url}/docs/`);
  await page.route('**/search.json', (route) => route.abort(), { times: 1 });
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByText('The search could not be loaded').waitFor();
  const first = () => page.locator('dialog li:nth-child(-n+3) a').evaluateAll((links) => links.join(' '));
  for (const [question, answer] of [
    ['What happens when my application crashes?', 'seats.html'],
    ['SEAT_LIMIT_REACHED', 'errors.html#seat_limit_reached'],
    ['perpetual license', 'choose-a-model.html'],
    ['connect Stripe', 'selling.html'],
    ['which ports must be open', 'install.html'],
    ['How do I back up the server?', 'backup.html'],
    ['I have a new computer', 'use-your-license.html'],
    ['activaton', 'activations.html'],
    ['drain_seconds', 'settings.html'],
  ]) {
    await page.getByRole('searchbox').clear();
    await expect.poll(first).toBe('');
    await page.getByRole('searchbox').fill(question);
    await expect.poll(first, { message: question }).toContain(answer);
  }
  await clean(page);
  await page.getByRole('searchbox').fill('<zzzzqq>');
  await page.getByText('Nothing was found').waitFor();
});

test('a_chosen_language_and_colour_scheme_are_kept', async ({ page, server }) => {
  await page.goto(`${server.url}/docs/license-your-app.html`);
  await page.getByRole('tab', { name: 'Python' }).press('ArrowRight');
  await page.getByRole('button', { name: 'Switch between light and dark' }).click();
  await page.reload();
  await page.getByRole('tabpanel').getByRole('button', { name: 'Copy' }).click();
  await page.getByText('Copied', { exact: true }).waitFor();
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /AcquireAsync/);
  await expect(page.locator('body')).toHaveCSS('background-color', 'rgb(22, 26, 30)');
  await page.getByRole('banner').getByRole('link', { name: 'Console' }).click();
  await page.locator('html[data-mantine-color-scheme=dark]').waitFor();
});

test('the_manual_is_accessible_in_light_and_dark_and_on_a_phone', async ({ another, server }) => {
  const phone = await another({ colorScheme: 'dark', viewport: { width: 360, height: 700 } });
  for (const page of [await another(), phone]) {
    for (const name of ['index', 'license-your-app', 'choose-a-model']) {
      await page.goto(`${server.url}/docs/${name}.html`);
      await clean(page);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), name);
    }
  }
  await phone.getByRole('button', { name: 'Menu' }).click();
  await phone.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Tutorial' }).click();
  await phone.getByRole('heading', { name: 'Tutorial' }).waitFor();
});
