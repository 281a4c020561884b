// What needs a person's attention, each with the page on which that person can act.
import type { LinkProps } from '@tanstack/react-router';
import type { Subscription } from '../../api/billing';
import type { Schemas } from '../../api/client';
import type { Cluster, Summary } from '../../api/queries';
import type { InstalledGrant } from '../../api/sites';
import { type CheckedOffer, cannotBeBought, cannotBeRenewed } from '../../billing/offerProblems';
import { clusterHealth } from '../../format/cluster';
import { money } from '../../format/price';
import { attemptCount, quantity } from '../../format/refusal';
import { dateText } from '../../format/time';

export interface Problem {
  /** `bad` if money or seats are being lost now. */
  tone: 'bad' | 'warn';
  title: string;
  detail?: string;
  action: string;
  link: LinkProps;
}

/** How many problems of one kind get their own row. */
const NAMED = 3;
const CAUSES = 2;

const SALES: LinkProps = { to: '/sales' };

/** The first rows of `total` problems of one kind, and one row for the others. */
function named(rows: Problem[], total: number, others: (count: number) => string): Problem[] {
  const shown = rows.slice(0, total > NAMED ? NAMED - 1 : NAMED);
  if (shown.length >= total) return shown;
  const tone = rows[0]?.tone ?? 'bad';
  return [...shown, { tone, title: others(total - shown.length), action: 'Show sales', link: SALES }];
}

const plain = (text: string) => text.toLowerCase().replace(/\.$/, '');

/** The cluster's notices also report mail, offers, payments and grants. Those that repeat one of the `others` are left out. */
export function ofCluster(cluster: Cluster | undefined, others: Problem[]): Problem[] {
  if (!cluster) return [];
  const action = { action: 'Show nodes', link: { to: '/cluster' } } as const;
  const { tone, sentence, more } = clusterHealth({
    ...cluster,
    notices: [],
    clock_notice: null,
    needs_attention: false,
  });
  const isNew = (notice: string) =>
    !others.some(({ title, detail }) => notice.startsWith(title) || (detail && plain(notice).includes(plain(detail))));
  const notices = [cluster.clock_notice ?? [], cluster.notices].flat().filter(isNew);
  const problems: Problem[] = [];
  if (tone === 'bad' || tone === 'warn') problems.push({ tone, title: sentence, detail: more, ...action });
  if (notices.length > 0) {
    const title = `The cluster has ${quantity(notices.length, 'notice')}`;
    problems.push({ tone: 'warn', title, detail: notices[0], ...action, action: 'Show notices' });
  }
  return problems;
}

export function ofGrant(grant?: InstalledGrant): Problem[] {
  const action = { action: 'Open the grant', link: { to: '/sites' } } as const;
  const problems: Problem[] = [];
  if (grant?.uncovered_pools?.length) {
    const names = grant.uncovered_pools.map(({ name }) => name).join(', ');
    const title = 'Pools are suspended, because the grant has no license for them';
    problems.push({ tone: 'bad', title, detail: names, ...action });
  }
  if (grant?.warning) problems.push({ tone: 'warn', title: "This site's grant", detail: grant.warning, ...action });
  return problems;
}

export function ofStripe(settings?: Schemas['BillingSettings']): Problem[] {
  const reasons = {
    'Stripe needs attention': settings?.last_error,
    'Stripe has refused a buyer': settings?.last_refusal?.reason,
  };
  return Object.entries(reasons).flatMap(([title, detail]): Problem[] =>
    detail ? [{ tone: 'bad', title, detail, action: 'Open the Stripe settings', link: { to: '/sales/stripe' } }] : [],
  );
}

export function ofOffers(offers: CheckedOffer[] = []): Problem[] {
  return offers.flatMap((offer): Problem[] => {
    const isBlocked = cannotBeBought(offer);
    if (!isBlocked && !cannotBeRenewed(offer)) return [];
    const search = { dialog: `offer:${offer.plan_id}` };
    return [
      {
        tone: isBlocked ? 'bad' : 'warn',
        title: `${offer.product_name} ${offer.plan_name} cannot be ${isBlocked ? 'bought' : 'renewed'}`,
        detail: isBlocked ? 'Stripe has none of its prices.' : 'Its updates end, and it has no renewal price.',
        action: isBlocked ? 'Create the prices again' : 'Set a renewal price',
        link: { to: '/products/$id', params: { id: offer.product_id }, search },
      },
    ];
  });
}

const hasFailed = ({ state }: Pick<Subscription, 'state'>) => state === 'payment_failed' || state === 'unpaid';

const openCustomer = (id?: string | null): Pick<Problem, 'action' | 'link'> =>
  id
    ? { action: 'Open customer', link: { to: '/customers/$id', params: { id } } }
    : { action: 'Show sales', link: SALES };

function failedPayment({ id, customer_id, customer_name, amount_due, price, license_ends_at }: Subscription): Problem {
  const isOver = license_ends_at && Date.parse(license_ends_at) <= Date.now();
  const due = price && amount_due > 0 && `${money(amount_due, price.currency)} is due.`;
  const end = license_ends_at && `The license ${isOver ? 'ended' : 'ends'} on ${dateText(license_ends_at)}.`;
  return {
    tone: 'bad',
    title: `Payment failed: ${customer_name ?? id}`,
    detail: [due, end].filter(Boolean).join(' '),
    ...openCustomer(customer_id),
  };
}

export function ofSales(sales?: Pick<Schemas['SalesFigures'], 'by_state' | 'at_risk' | 'payment_alerts'>): Problem[] {
  if (!sales) return [];
  const failed = sales.by_state.filter(hasFailed).reduce((sum, { subscriptions }) => sum + subscriptions, 0);
  const alerts = [...sales.at_risk.filter((each) => each.alert && !hasFailed(each)), ...sales.payment_alerts].map(
    ({ id, customer_id, customer_name, explanation }): Problem => ({
      tone: 'warn',
      title: `Check a payment: ${customer_name ?? id}`,
      detail: explanation,
      ...openCustomer(customer_id),
    }),
  );
  // The latest ends come first, because those licenses can still be saved.
  const failures = sales.at_risk.filter(hasFailed).reverse().map(failedPayment);
  return [
    ...named(failures, failed, (count) => quantity(count, 'more failed payment')),
    ...named(alerts, alerts.length, (count) => `${quantity(count, 'more payment')} to check`),
  ];
}

export function ofLicenses(summary?: Summary): Problem[] {
  if (!summary) return [];
  const { ending, refusals } = summary;
  const refused = refusals.total + refusals.counted;
  const problems: Problem[] = [];
  // A license whose payment has failed has its own row.
  const soon = ending.next.slice(0, ending.days_30);
  const first = soon.find(({ billing }) => billing?.state !== 'payment_failed');
  if (first || soon.length < ending.days_30) {
    problems.push({
      tone: 'warn',
      title: `${quantity(ending.days_30, 'license')} ${ending.days_30 === 1 ? 'ends' : 'end'} within 30 days`,
      detail: first?.expires_at ? `Next: ${first.customer.name}, on ${dateText(first.expires_at)}.` : undefined,
      action: 'Show licenses',
      link: { to: '/licenses', search: { ends: 30 } },
    });
  }
  if (refused > 0) {
    const causes: { title: string; attempts: number }[] = refusals.most.slice(0, CAUSES);
    const rest = causes.reduce((rest, { attempts }) => rest - attempts, refused);
    if (rest > 0 && causes.length > 0) causes.push({ title: 'Other reasons', attempts: rest });
    problems.push({
      tone: 'warn',
      title: `${attemptCount(refused)} refused in 24 hours`,
      detail: causes.map(({ title, attempts }) => `${title} (${attempts.toLocaleString('en')}).`).join(' '),
      action: 'Show refusals',
      link: { to: '/refusals', search: { days: 1 } },
    });
  }
  return problems;
}
