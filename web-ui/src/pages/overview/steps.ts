// The steps from an empty cluster to its first sale. The cluster's state shows which are done; nothing is stored.
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { LinkProps } from '@tanstack/react-router';
import { billing } from '../../api/billing';
import { type Cluster, queries, type Summary } from '../../api/queries';
import { settings as mailSettings } from '../../mail/queries';

export interface Step {
  name: string;
  why: string;
  isDone: boolean;
  /** The link to the step's form. Missing until the earlier steps that this step needs are done. */
  form?: LinkProps;
  guide?: { title: string; page: string };
}

const NEW = { dialog: 'new' };
const REFRESH_MS = 5000;

export function useSteps({ all }: Summary, cluster: Cluster): Step[] {
  const isSite = Boolean(cluster.site);
  const hasLicense = all.licenses > 0;
  const whileEmpty = { enabled: !hasLicense, refetchInterval: REFRESH_MS };
  const products = useQuery({ ...queries.allProducts, ...whileEmpty });
  const plans = useQuery({ ...queries.allPlans, ...whileEmpty });
  const customers = useInfiniteQuery({ ...queries.customers(''), ...whileEmpty });
  const backups = useQuery({
    ...queries.backups,
    refetchInterval: ({ state }) => (!state.data?.last_good || state.data.on_same_machine) && REFRESH_MS,
  });
  const sales = useQuery({ ...billing.statistics, refetchInterval: 60_000, enabled: !isSite });
  const mail = useQuery(mailSettings).data;
  const branding = useQuery(queries.branding).data;

  const keys = cluster.private_keys ?? [];
  const product = products.data?.items[0];
  const hasPlan = hasLicense || Boolean(plans.data?.items.length);
  const hasCustomer = hasLicense || Boolean(customers.data?.pages[0]?.items.length);
  const running: Step[] = [
    {
      name: 'Take the first seat',
      why: 'Start the application with a license key.',
      isDone:
        all.in_use + all.peak_today + all.peak_30_days > 0 ||
        all.totals.some(({ kind, used }) => kind === 'trial' && used > 0),
      guide: isSite ? undefined : { title: 'Five lines of code', page: 'license-your-app' },
    },
    {
      name: 'Keep backups on another machine',
      why: backups.data?.on_same_machine
        ? "The backups are on the server's own disk, and would be lost with it."
        : 'Done when the first backup has been read back.',
      isDone: Boolean(backups.data?.last_good) && !backups.data?.on_same_machine,
      guide: cluster.public_certificates?.length
        ? { title: 'One server', page: 'one-server' }
        : { title: 'Backup and restore', page: 'backup' },
    },
    {
      name: 'Set up mail',
      why: 'Customers get their keys and links, and owners a mail when the server has a problem.',
      isDone: Boolean(mail?.sending) && mail?.health?.state !== 'failing',
      form: { to: '/mail' },
      guide: { title: 'Mail providers', page: 'mail' },
    },
  ];
  // The server cannot verify where a key was moved, so this step is not ticked off: it disappears with the key files.
  const keysLeft: Step[] =
    keys.length === 0
      ? []
      : [
          {
            name: 'Move the private keys off the server',
            why: `Store them in a safe place, and then delete ${new Intl.ListFormat('en').format(keys)}. If this step stays, run “sudo usher status” on that machine.`,
            isDone: false,
            guide: { title: 'Keys and trust', page: 'trust' },
          },
        ];
  // A site gets its products and licenses from its vendor, and sells nothing.
  if (isSite) return [...keysLeft, ...running];
  return [
    ...keysLeft,
    {
      name: 'Create a product',
      why: 'The application that you license. If a vendor gave you usher, install their grant instead.',
      isDone: hasLicense || Boolean(product),
      form: { to: '/products', search: NEW },
      guide: { title: 'How grants work', page: 'sites' },
    },
    {
      name: 'Create a plan',
      why: 'How many seats a license has, and how long it works offline.',
      isDone: hasPlan,
      form: product && { to: '/products/$id', params: { id: product.id }, search: { dialog: 'plan' } },
      guide: { title: 'Choose a model', page: 'choose-a-model' },
    },
    {
      name: 'Create a customer',
      why: 'The company or person who owns a license.',
      isDone: hasCustomer,
      form: { to: '/customers', search: NEW },
      guide: { title: 'Import a list', page: 'import' },
    },
    {
      name: 'Create a license',
      why: 'It has the key that your customer enters.',
      isDone: hasLicense,
      form: hasPlan && hasCustomer ? { to: '/licenses', search: NEW } : undefined,
    },
    ...running,
    {
      name: 'Add your name and logo',
      why: 'Buyers see them in the shop, the portal and mails.',
      isDone: Boolean(branding?.name),
      form: { to: '/settings' },
    },
    {
      name: 'Make the first sale',
      why: 'Optional: buyers pay with Stripe and get their key by mail.',
      isDone: Boolean(sales.data?.seats_sold || sales.data?.one_time.licenses || sales.data?.one_time.revenue.length),
      form: hasPlan ? { to: '/sales' } : undefined,
      guide: { title: 'How to sell', page: 'selling' },
    },
  ];
}
