import { useQuery } from '@tanstack/react-query';
import { queries } from '../api/queries';

/** Shows a text with a plan's name in the place of its id. */
export function WithPlanName({ text }: { text: string }) {
  const [id] = text.match(/\bpln_\w{26}\b/) ?? [];
  const plan = useQuery({ ...queries.allPlans, enabled: Boolean(id) }).data?.items.find((it) => it.id === id);
  return plan ? text.replace(plan.id, () => plan.name) : text;
}
