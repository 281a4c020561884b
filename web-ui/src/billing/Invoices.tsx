import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import { money } from '../format/price';
import { dateText } from '../format/time';
import { QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';

export function Invoices({ license, changedAt }: { license: string; changedAt: string }) {
  const invoices = useQuery({ ...billing.invoices(license, changedAt), placeholderData: keepPreviousData });
  return (
    <QueryResult query={invoices}>
      {({ items }) => (
        <Table
          label="Invoices"
          rows={items}
          id={({ id }) => id}
          columns={[
            {
              label: 'Invoice',
              cell: ({ number, url }) => (url ? <a href={url}>{number}</a> : number),
            },
            { label: 'Date', cell: ({ created_at }) => dateText(created_at) },
            {
              label: 'Status',
              cell: ({ status, due_at, returned, total, currency }) =>
                returned > 0 ? (
                  <Status tone="quiet">
                    {returned < total ? `${money(returned, currency)} refunded` : 'refunded'}
                  </Status>
                ) : (
                  <Status tone={status === 'paid' ? 'good' : status === 'open' ? 'warn' : 'quiet'}>
                    {status === 'open' && due_at ? `due ${dateText(due_at)}` : status}
                  </Status>
                ),
            },
            { label: 'Amount', align: 'right', cell: ({ total, currency }) => money(total, currency) },
            { label: '', align: 'right', cell: ({ pdf_url }) => (pdf_url ? <a href={pdf_url}>PDF</a> : null) },
          ]}
        />
      )}
    </QueryResult>
  );
}
