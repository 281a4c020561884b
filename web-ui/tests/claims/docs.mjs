// The manual that every node serves.

import assert from 'node:assert/strict';
import { test } from '../fixtures.mjs';
import { clean } from '../page.mjs';
import { behindProxy } from '../proxy.mjs';

test('the_manual_works_without_a_login_below_a_base_path', async ({ page, after }) => {
  const { url } = await behindProxy(after);
  const requested = [];
  page.on('request', (request) => requested.push(request.url()));
  await page.goto(`${url}/docs`);
  await page.getByRole('link', { name: 'Air gap' }).click();
  await page.getByRole('link', { name: 'seal the keys' }).click();
  await page.waitForURL(`${url}/docs/sealing.html#a-systemd-credential`);
  assert.equal(await page.locator(':target').textContent(), 'A systemd credential');
  await clean(page);
  await page.setViewportSize({ width: 360, height: 700 });
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  assert.ok(
    requested.every((address) => address.startsWith(`${url}/`)),
    requested.join(' '),
  );
});

test('every_link_between_pages_of_the_manual_leads_to_a_page', async ({ page, server }) => {
  const names = new Set(['index.html']);
  for (const name of names) {
    const answer = await page.request.get(`${server.url}/docs/${name}`);
    assert.equal(answer.status(), 200, name);
    for (const [, linked] of (await answer.text()).matchAll(/href="([\w-]+\.html)/g)) names.add(linked);
  }
  assert.ok(names.size > 25);
  const plain = await page.request.get(`${server.url}/docs/`, { headers: { 'accept-encoding': 'identity' } });
  assert.equal(plain.status(), 406);
});
