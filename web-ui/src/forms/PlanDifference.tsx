// Compares a plan before and after a change, and shows the server's preview of who is affected.

import { Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import { api, body, type Problem, type Schemas } from '../api/client';
import type { Plan } from '../api/queries';
import { termText } from '../format/plan';
import { PLAN_SETTINGS } from '../format/planSettings';
import { quantity } from '../format/refusal';
import { seatCount, seatNoun } from '../format/seats';
import { withReadableDays } from '../format/time';
import { AS_SHOWN } from '../preview/changes';
import { SentenceList } from '../ui/Callout';
import { DiffTable } from '../ui/DiffTable';
import { Loading } from '../ui/QueryResult';

type Change = Schemas['PlanChange'];

/** Large entitlements are confirmed when the change is saved. */
export const usePlanPreview = (plan?: Plan, change?: Change) =>
  useQuery<Schemas['PlanPreview'], Problem>({
    queryKey: ['plan preview', plan?.id, plan?.version, change],
    queryFn: () => {
      const request = {
        params: { path: { id: plan?.id ?? '' } },
        body: { ...change, confirm_large_entitlements: true },
      };
      return body(api.POST('/api/v1/plans/{id}/preview', request));
    },
    enabled: Object.keys(change ?? {}).length > 0,
    ...AS_SHOWN,
  });

export function PlanDifference(props: { plan: Plan; change: Change; preview: ReturnType<typeof usePlanPreview> }) {
  const { plan, change } = props;
  const offer = useQuery(billing.offers).data?.items.find(({ plan_id }) => plan_id === plan.id);
  const before: { [field: string]: unknown } = { ...plan, ...plan.activation };
  const rows = Object.entries(change).map(([field, value]) => ({
    name: field === 'seats' && plan.activation ? 'Computers' : (PLAN_SETTINGS[field]?.label ?? field),
    before: termText(field, before[field]),
    after: termText(field, value),
  }));
  if (rows.length === 0) return <Text size="sm">No changes.</Text>;
  const { licenses, sessions = 0, effects = [], losing = 0, examples = [] } = props.preview.data ?? {};
  const total = licenses
    ? `${quantity(licenses, 'license')} with ${quantity(sessions, 'live session')}.`
    : 'The plan has no licenses yet.';
  const price =
    offer?.kind === 'one_time' && typeof change.seats === 'number'
      ? [`The plan's price then buys ${seatCount(change.seats, seatNoun(plan))}.`]
      : [];
  return (
    <Stack gap="sm">
      <DiffTable rows={rows} />
      {props.preview.isLoading && <Loading />}
      {props.preview.data && <SentenceList title="Who is affected" sentences={[total, ...effects, ...price]} />}
      <SentenceList
        tone="warn"
        title={`Who loses access: ${losing > examples.length ? `${examples.length} of ` : ''}${quantity(losing, 'license')}`}
        sentences={examples.map(({ sentences }) => withReadableDays(sentences.join(' ')))}
      />
    </Stack>
  );
}
