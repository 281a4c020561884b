// The figures of the last hour on the overview.
import { clean, signIn } from '../page.mjs';

export default {
  async the_overview_shows_success_metrics_and_a_refusal_is_no_failure({ page, demo }) {
    const { license_key } = await demo.sell({ product: 'Gauge', customer: 'Gauge Ltd', seats: 1 });
    await demo.acquire(license_key, 'gauge-desk');
    await demo.acquire(license_key, 'gauge-laptop', {}, 'SEAT_LIMIT_REACHED');
    await signIn(page, demo.url, demo.token, '/');
    const figure = (name) => page.getByRole('region', { name });
    await figure('Acquire success').getByText('Target met: above 99 %').waitFor();
    await figure('Average latency')
      .getByText(/^[\d.]+ ms$/)
      .waitFor();
    await clean(page);
  },
};
