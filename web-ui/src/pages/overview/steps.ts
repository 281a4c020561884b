// The steps from an empty cluster to its first sale. The cluster's state shows which are done; nothing is stored.
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { LinkProps } from '@tanstack/react-router';
import { billing } from '../../api/billing';
import { queries, type Summary } from '../../api/queries';

export interface Step {
  name: string;
  why: string;
  isDone: boolean;
  /** Missing while an earlier step that it needs is open. */
  form?: LinkProps;
  guide?: { title: string; page: string };
}

const NEW = { dialog: 'new' };
const REFRESH_MS = 5000;

export function useSteps({ all }: Summary, isSite: boolean): Step[] {
  const hasLicense = all.licenses > 0;
  const whileEmpty = { enabled: !hasLicense, refetchInterval: REFRESH_MS };
  const products = useQuery({ ...queries.allProducts, ...whileEmpty });
  const plans = useQuery({ ...queries.allPlans, ...whileEmpty });
  const customers = useInfiniteQuery({ ...queries.customers(''), ...whileEmpty });
  const backups = useQuery({
    ...queries.backups,
    refetchInterval: ({ state }) => !state.data?.last_good && REFRESH_MS,
  });
  const sales = useQuery({ ...billing.figures, refetchInterval: 60_000 });

  const product = products.data?.items[0];
  const hasPlan = hasLicense || Boolean(plans.data?.items.length);
  const hasCustomer = hasLicense || Boolean(customers.data?.pages[0]?.items.length);
  const running: Step[] = [
    {
      name: 'Take the first seat',
      why: 'Start the application with a license key.',
      isDone:
        all.in_use + all.peak_today + all.peak_30_days > 0 ||
        all.totals?.some(({ kind, used }) => kind === 'trial' && used > 0),
      guide: isSite ? undefined : { title: 'Five lines of code', page: 'license-your-app' },
    },
    {
      name: 'Set up backups',
      why: 'Done when the first backup has been read back.',
      isDone: Boolean(backups.data?.last_good),
      guide: { title: 'Backup and restore', page: 'backup' },
    },
  ];
  // A site gets its products and licenses from its vendor, and sells nothing.
  if (isSite) return running;
  return [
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
      name: 'Make the first sale',
      why: 'Optional: buyers pay with Stripe and get their key by mail.',
      isDone: Boolean(sales.data?.seats_sold || sales.data?.one_time.licenses || sales.data?.one_time.revenue.length),
      form: hasPlan ? { to: '/sales' } : undefined,
      guide: { title: 'How to sell', page: 'selling' },
    },
  ];
}
