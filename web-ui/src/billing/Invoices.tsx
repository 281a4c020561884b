import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { billing } from '../api/billing';
import type { Schemas } from '../api/client';
import { money } from '../format/price';
import { dateText } from '../format/time';
import { QueryResult } from '../ui/QueryResult';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';

/** The total, with the part that earlier credit pays. */
function amountText({ total, amount_due, status, currency }: Schemas['Invoice']): string {
  if (total < 0) return `${money(-total, currency)} for later invoices`;
  if (amount_due >= total) return money(total, currency);
  const rest = `${money(amount_due, currency)}${status === 'open' ? ' due' : ''}`;
  return `${money(total, currency)} − ${money(total - amount_due, currency)} credit = ${rest}`;
}

export function Invoices({ license, changedAt }: { license: string; changedAt: string }) {
  const invoices = useQuery({ ...billing.invoices(license, changedAt), placeholderData: keepPreviousData });
  return (
    <QueryResult query={invoices}>
      {({ items }) => (
        <Table
          label="Invoices"
          rows={items}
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
                ) : total < 0 ? (
                  <Status tone="quiet">credit</Status>
                ) : (
                  <Status tone={status === 'paid' ? 'good' : status === 'open' ? 'warn' : 'quiet'}>
                    {status === 'open' && due_at ? `due ${dateText(due_at)}` : status}
                  </Status>
                ),
            },
            { label: 'Amount', align: 'right', cell: amountText, wrap: true },
            { label: '', align: 'right', cell: ({ pdf_url }) => (pdf_url ? <a href={pdf_url}>PDF</a> : null) },
          ]}
        />
      )}
    </QueryResult>
  );
}
