// A large live table, for a test and a benchmark.
import { signIn } from './page.mjs';

/** Takes 200 seats and shows them all. Returns the ids of their sessions. */
export async function showFarm(page, cluster) {
  const { license_key } = await cluster.sell({ product: 'Farm', customer: 'Farmers Ltd', seats: 200 });
  const acquire = (place) => cluster.acquire(license_key, `farm-${place}`);
  const sessions = [
    await acquire(0),
    ...(await Promise.all(Array.from({ length: 199 }, (_, place) => acquire(place + 1)))),
  ];
  await signIn(page, cluster.url, cluster.token, '/seats');
  await page.getByText('Live', { exact: true }).waitFor();
  await page.getByRole('button', { name: 'Show more' }).click();
  await page.getByRole('row', { name: /farm-0 / }).waitFor();
  return sessions.map(({ session_id }) => session_id);
}
