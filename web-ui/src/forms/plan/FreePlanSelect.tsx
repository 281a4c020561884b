// Chooses the free plan that a plan's licenses get when they end.
import { NativeSelect } from '@mantine/core';
import type { UseFormReturnType } from '@mantine/form';
import { useQuery } from '@tanstack/react-query';
import { type Plan, type Product, queries } from '../../api/queries';
import { countsComputers } from '../../format/seats';
import { hasActivations, type Values } from './values';

export function FreePlanSelect(props: { form: UseFormReturnType<Values>; product: Product; plan?: Plan }) {
  const { form, product, plan } = props;
  const all = useQuery(queries.allPlans).data?.items ?? [];
  const others = all.filter((other) => other.product === product.id && other.id !== plan?.id);
  const fits = (other: Plan) =>
    other.kind !== 'trial' &&
    !other.falls_back_to &&
    !other.archived &&
    countsComputers(other) === hasActivations(form.values);
  const choices = others.filter((other) => fits(other) || other.id === form.values.falls_back_to);
  // Plans cannot form a chain.
  const isFreePlan = plan && others.some(({ falls_back_to }) => falls_back_to === plan.id);
  if (form.values.kind === 'trial' || isFreePlan || choices.length === 0) return null;
  return (
    <NativeSelect
      label="When a license ends"
      description="On a free plan, it keeps its key and works without an end."
      data={[
        { value: '', label: 'It expires' },
        ...choices.map(({ id, name }) => ({ value: id, label: `It continues on ${name}` })),
      ]}
      {...form.getInputProps('falls_back_to')}
    />
  );
}
