// The steps to the first license. Each link opens its form.
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, type LinkProps } from '@tanstack/react-router';
import { queries } from '../../api/queries';
import { usePermissions } from '../../auth/login';
import { Panel } from '../../ui/PageLayout';
import { EmptyState } from '../../ui/QueryResult';
import { Status } from '../../ui/Status';

const NEW = { dialog: 'new' };

export function FirstLicense() {
  const product = useQuery(queries.allProducts).data?.items[0];
  const hasPlan = Boolean(useQuery(queries.allPlans).data?.items.length);
  const hasCustomer = Boolean(useInfiniteQuery(queries.customers('')).data?.pages[0]?.items.length);
  return (
    <Panel>
      <EmptyState title="Create your first license">
        <ol className="steps">
          <Step name="Create a product" isDone={Boolean(product)} form={{ to: '/products', search: NEW }} />
          <Step
            name="Create a plan with a number of seats"
            isDone={hasPlan}
            form={product && { to: '/products/$id', params: { id: product.id }, search: { dialog: 'plan' } }}
          />
          <Step name="Create a customer" isDone={hasCustomer} form={{ to: '/customers', search: NEW }} />
          <Step
            name="Create a license and send its key"
            form={hasPlan && hasCustomer ? { to: '/licenses', search: NEW } : undefined}
          />
        </ol>
      </EmptyState>
    </Panel>
  );
}

/** A step has no `form` while an earlier one that it needs is missing. */
function Step({ name, isDone, form }: { name: string; isDone?: boolean; form?: LinkProps }) {
  const mayCreate = usePermissions().sell;
  return (
    <li>
      {form && mayCreate && !isDone ? <Link {...form}>{name}</Link> : name}{' '}
      {isDone && <Status tone="good">Done</Status>}
    </li>
  );
}
