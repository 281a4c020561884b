// The batches of keys for resellers and bundles.

import { Button, Menu } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { type Batch, batches } from '../../api/batches';
import type { Schemas } from '../../api/client';
import { usePermissions } from '../../auth/login';
import { dateText } from '../../format/time';
import { CustomerLink } from '../../ui/CustomerName';
import { MoreMenu } from '../../ui/MoreMenu';
import { PageLayout, Panel } from '../../ui/PageLayout';
import { EmptyState, QueryResult } from '../../ui/QueryResult';
import { type Column, Table } from '../../ui/Table';
import { useDialog } from '../../ui/useDialog';
import { type Action, BatchAction } from './BatchAction';
import { BatchForm } from './BatchForm';

const COUNTS = { unused: 'Unused', used: 'Used', redeemed: 'Redeemed', suspended: 'Suspended or revoked' } as const;

function Count({ batch, of }: { batch: Batch; of: keyof Schemas['BatchCounts'] }) {
  return useQuery(batches.one(batch.name)).data?.counts?.[of].toLocaleString('en') ?? '…';
}

function Keys({ batch }: { batch: Batch }) {
  const missing = useQuery(batches.one(batch.name)).data?.preview?.keys.missing;
  return (
    <div>
      {batch.count.toLocaleString('en')}
      {missing && <div className="dim small">{missing.toLocaleString('en')} not downloaded yet</div>}
    </div>
  );
}

const COLUMNS: Column<Batch>[] = [
  { label: 'Batch', wrap: true, cell: ({ name }) => <b>{name}</b> },
  { label: 'Plan', wrap: true, cell: ({ plan_name }) => plan_name },
  {
    label: 'Customer',
    wrap: true,
    cell: ({ customer_id: id, customer_name }) => <CustomerLink id={id} name={customer_name} />,
  },
  { label: 'Keys', align: 'right', cell: (batch) => <Keys batch={batch} /> },
  ...Object.entries(COUNTS).map(
    ([of, label]): Column<Batch> => ({
      label,
      align: 'right',
      cell: (batch) =>
        of === 'redeemed' && !batch.redeemable ? '–' : <Count batch={batch} of={of as keyof typeof COUNTS} />,
    }),
  ),
  { label: 'Created', cell: ({ created_at }) => dateText(created_at) },
];

export function Page() {
  const { dialog, open, close } = useDialog<'new'>();
  const [chosen, choose] = useState<{ batch: Batch; action: Action }>();
  const maySell = usePermissions().sell;
  const actions: Column<Batch> = {
    label: '',
    align: 'right',
    cell: (batch) => (
      <MoreMenu of="row" label={`More about ${batch.name}`}>
        <Menu.Item onClick={() => choose({ batch, action: 'keys' })}>Download keys …</Menu.Item>
        <Menu.Item onClick={() => choose({ batch, action: 'suspend' })}>Suspend unused keys …</Menu.Item>
        <Menu.Item onClick={() => choose({ batch, action: 'reinstate' })}>Reinstate …</Menu.Item>
      </MoreMenu>
    ),
  };
  return (
    <PageLayout
      title="Batches"
      about="Keys for resellers and bundles"
      back={{ to: '/licenses', name: 'Licenses' }}
      actions={maySell && <Button onClick={() => open('new')}>New batch</Button>}
    >
      <Panel flush>
        <QueryResult query={useQuery(batches.all)}>
          {({ items }) =>
            items.length === 0 ? (
              <EmptyState title="No batches yet">
                A batch is a file of keys that a reseller sells. They work at once, and buyers can redeem them to get
                the portal.
              </EmptyState>
            ) : (
              <Table
                label="Batches"
                rows={items}
                id={({ name }) => name}
                columns={maySell ? [...COLUMNS, actions] : COLUMNS}
              />
            )
          }
        </QueryResult>
      </Panel>
      {dialog === 'new' && <BatchForm onClose={close} onDone={(batch) => choose({ batch, action: 'keys' })} />}
      {chosen && <BatchAction {...chosen} onClose={() => choose(undefined)} />}
    </PageLayout>
  );
}
