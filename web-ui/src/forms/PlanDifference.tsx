// Compares a plan before and after a change, and shows who is affected.
import { Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import type { Schemas } from '../api/client';
import { type Plan, queries } from '../api/queries';
import { reviewOf, termText } from '../format/plan';
import { PLAN_SETTINGS } from '../format/planSettings';
import { Callout } from '../ui/Callout';
import { QueryResult } from '../ui/QueryResult';
import { WithPlanName } from '../ui/WithPlanName';

export function PlanDifference({ plan, change }: { plan: Plan; change: Schemas['PlanChange'] }) {
  const affected = useQuery(queries.licensesOfPlan(plan.id));
  const offer = useQuery(billing.offers).data?.items.find(({ plan_id }) => plan_id === plan.id);
  const fields = Object.entries(change);
  if (fields.length === 0) return <Text size="sm">No changes.</Text>;
  const before: { [field: string]: unknown } = { ...plan, ...plan.activation };
  return (
    <Stack>
      <table className="diff">
        <thead>
          <tr>
            <th scope="col">Setting</th>
            <th scope="col">Now</th>
            <th scope="col">New</th>
          </tr>
        </thead>
        <tbody>
          {fields.map(([field, value]) => (
            <tr key={field}>
              <th scope="row">
                {field === 'seats' && plan.activation ? 'Computers' : (PLAN_SETTINGS[field]?.label ?? field)}
              </th>
              <td>
                <del>
                  <WithPlanName text={termText(field, before[field])} />
                </del>
              </td>
              <td>
                <ins>
                  <WithPlanName text={termText(field, value)} />
                </ins>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Callout title="Who is affected">
        <QueryResult query={affected}>
          {(licenses) => reviewOf(plan, change, licenses, offer?.kind === 'one_time').join(' ')}
        </QueryResult>
      </Callout>
    </Stack>
  );
}
