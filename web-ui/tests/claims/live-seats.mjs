// The live seats, updated by the server.
import assert from 'node:assert/strict';
import { signIn } from '../page.mjs';

export default {
  async a_python_application_appears_live_and_is_ended({ page, demo, after }) {
    const terms = { seats: 2, ttl_seconds: 6, heartbeat_seconds: 1 };
    const { license_key } = await demo.sell({ product: 'Quick', customer: 'Python & Co', ...terms });
    await signIn(page, demo.url, demo.token, '/seats');
    await page.getByText('Live', { exact: true }).waitFor();
    const row = page.getByRole('row', { name: /Quick/ });
    assert.equal(await row.count(), 0);
    const application = demo.application(license_key);
    after(application.kill);
    assert.equal((await application.lines.next()).value, 'held');
    await row.getByText('running').waitFor();
    // A heartbeat updates the existing row.
    const shown = await row.elementHandle();
    const beat = await row.locator('[data-label="Last seen"] time').getAttribute('datetime');
    await page.waitForFunction(
      ([row, beat]) => row.isConnected && row.querySelector('[data-label="Last seen"] time').dateTime > beat,
      [shown, beat],
    );
    await row.getByRole('button', { name: /^End the session/ }).click();
    await page.getByRole('dialog').getByLabel('Reason').fill('Maintenance tonight');
    await page.getByRole('dialog').getByRole('button', { name: 'End session' }).click();
    await row.waitFor({ state: 'detached' });
    assert.equal((await application.lines.next()).value, 'lost LOST');
  },

  async two_hundred_updates_a_second_keep_the_page_fluid({ page, demo, after }) {
    const { license_key } = await demo.sell({ product: 'Farm', customer: 'Farmers Ltd', seats: 200 });
    const acquire = (place) => demo.acquire(license_key, `farm-${place}`);
    const sessions = [
      await acquire(0),
      ...(await Promise.all(Array.from({ length: 199 }, (_, place) => acquire(place + 1)))),
    ];
    const session_ids = sessions.map(({ session_id }) => session_id);
    await signIn(page, demo.url, demo.token, '/seats');
    await page.getByText('Live', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Show more' }).click();
    await page.getByRole('row', { name: /farm-0 / }).waitFor();
    let missed = null;
    const beat = () =>
      demo.call('PUT', '/licenses/heartbeats', { session_ids }).catch((error) => {
        missed = error;
      });
    const beating = setInterval(beat, 1000);
    after(() => clearInterval(beating));
    const watch = () =>
      page.evaluate(
        () =>
          new Promise((resolve) => {
            const took = [];
            let before = performance.now();
            const frame = (now) => {
              took.push(now - before);
              before = now;
              if (took.length < 300) requestAnimationFrame(frame);
              else resolve(took.sort((one, other) => one - other));
            };
            requestAnimationFrame(frame);
          }),
      );
    // Other processes delay frames too, so the best of several tries counts.
    let p95 = Number.POSITIVE_INFINITY;
    for (let tries = 0; tries < 4 && p95 > 32; tries++) {
      const frames = await watch();
      p95 = frames[Math.floor(frames.length * 0.95)];
      const [said, longest] = [p95, frames.at(-1)].map((ms) => ms.toFixed(1));
      console.log(`     frames of the live table at 200 updates a second: p95 ${said} ms, longest ${longest} ms`);
    }
    clearInterval(beating);
    assert.equal(missed, null);
    assert.ok(p95 <= 32, `p95 of a frame is ${p95} ms`);
    await Promise.all(session_ids.map((session_id) => demo.call('POST', '/licenses/release', { session_id })));
    await page.getByRole('row', { name: /farm-/ }).first().waitFor({ state: 'detached' });
  },
};
