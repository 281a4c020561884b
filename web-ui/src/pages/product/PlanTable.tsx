// The plans of a product, the archived ones last.
import { Group } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import type { Plan, Product } from '../../api/queries';
import { usePermissions } from '../../auth/login';
import { OfferButton } from '../../billing/OfferButton';
import { entitlementsText } from '../../format/entitlements';
import { KINDS } from '../../format/kinds';
import { offlineText, planIncludes, reportsText } from '../../format/plan';
import { meterLines } from '../../meters/text';
import { RowButton } from '../../ui/RowButton';
import { type Column, Table } from '../../ui/Table';

interface Props {
  product: Product;
  plans: Plan[];
  onOpen: (dialog: `${'plan' | 'offer' | 'archive'}:${string}`) => void;
}

const columnsOf = (plans: Plan[]): Column<Plan>[] => [
  {
    label: 'Plan',
    wrap: true,
    cell: (plan) => (
      <div>
        <b>{plan.name}</b>
        <div className="dim small">
          {KINDS[plan.kind].name}, <span className="mono">{plan.code}</span>
        </div>
      </div>
    ),
  },
  {
    label: 'Includes',
    wrap: true,
    cell: (plan) => (
      <div>
        {planIncludes(plan)}
        {meterLines(plan.meters).map((line) => (
          <div key={line} className="dim small">
            {line}
          </div>
        ))}
        {plan.falls_back_to && (
          <div className="dim small">
            At its end, a license continues on {plans.find(({ id }) => id === plan.falls_back_to)?.name}
          </div>
        )}
      </div>
    ),
  },
  { label: 'App reports', wrap: true, cell: reportsText },
  { label: 'Offline', wrap: true, cell: offlineText },
  {
    label: 'Entitlements',
    wrap: true,
    cell: ({ entitlements }) => entitlementsText(entitlements).split('\n').join(', ') || null,
  },
];

export function PlanTable({ product, plans, onOpen }: Props) {
  const offer = (plan: Plan) => {
    if (plan.archived) return <span className="dim">Archived</span>;
    if (plan.kind !== 'trial') return <OfferButton plan={plan} onClick={() => onOpen(`offer:${plan.id}`)} />;
    return (
      plan.trial_license && (
        <Link to="/licenses/$id" params={{ id: plan.trial_license }}>
          Key and computers
        </Link>
      )
    );
  };
  const actions = ({ id, name, archived }: Plan) => (
    <Group gap={6} justify="flex-end" wrap="nowrap">
      <RowButton of={name} onClick={() => onOpen(`plan:${id}`)}>
        Edit
      </RowButton>
      <RowButton of={name} onClick={() => onOpen(`archive:${id}`)}>
        {archived ? 'Bring back' : 'Archive'}
      </RowButton>
    </Group>
  );
  const mayChange = usePermissions().sell;
  return (
    <Table
      label={`Plans of ${product.name}`}
      rows={[...plans].sort(
        (one, other) => Number(one.archived) - Number(other.archived) || one.created_at.localeCompare(other.created_at),
      )}
      columns={[
        ...columnsOf(plans),
        { label: 'Offer', wrap: true, cell: offer },
        { label: '', align: 'right', cell: (plan) => mayChange && actions(plan) },
      ]}
    />
  );
}
