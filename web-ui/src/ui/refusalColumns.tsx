// The columns of every list of refusals.

import { Link } from '@tanstack/react-router';
import type { Refusal } from '../api/refusals';
import { Namesake } from './CustomerName';
import { Requester } from './Requester';
import { Status } from './Status';
import type { Column } from './Table';
import { RelativeTime } from './Time';

export const refusalColumns: Column<Refusal>[] = [
  {
    label: 'Why',
    cell: (refusal) => (
      <Link to="/refusals/$id" params={{ id: refusal.id }}>
        <Status tone="bad">{refusal.title}</Status>
      </Link>
    ),
  },
  { label: 'When', cell: ({ at }) => <RelativeTime time={at} often /> },
  { label: 'Who', wrap: true, cell: (refusal) => <Requester refusal={refusal} /> },
  {
    label: 'License',
    wrap: true,
    cell: ({ license, customer, customer_name, product, plan }) => (
      <Link to="/licenses/$id" params={{ id: license }}>
        {customer_name}: {product} {plan}
        <Namesake id={customer} name={customer_name} />
      </Link>
    ),
  },
  {
    label: 'In use',
    align: 'right',
    cell: ({ limit, in_use }) => (limit == null ? null : `${in_use} of ${limit}`),
  },
  { label: 'Attempts', align: 'right', cell: ({ tries }) => tries.toLocaleString('en') },
];

/** For one license in the customer portal, which has no page for a refusal. */
export const portalRefusalColumns: Column<Refusal>[] = [
  { label: 'Why', cell: (refusal) => <Status tone="bad">{refusal.title}</Status> },
  ...refusalColumns.filter(({ label }) => label !== 'Why' && label !== 'License'),
];
