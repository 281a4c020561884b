// Downloads the closed periods of all meters, with the columns of `usher license meter-periods --csv`.
import { api, body, type Schemas } from '../api/client';
import { type Columns, sheetTime } from '../format/csv';
import { ExportButton } from './ExportButton';

const COLUMNS: Columns<Schemas['Page_ClosedPeriod']['items'][number]> = [
  ['Reference', (row) => row.customer_reference],
  ['Customer', (row) => row.customer_name],
  ['License', (row) => row.license],
  ['Product', (row) => row.product],
  ['Plan', (row) => row.plan],
  ['Meter', (row) => row.meter],
  ['Started', (row) => sheetTime(row.started_at)],
  ['Ended', (row) => sheetTime(row.ended_at)],
  ['Allowance', (row) => row.allowance ?? 'unlimited'],
  ['Used', (row) => row.used],
  ['From top-ups', (row) => row.from_top_ups],
  ['Overage', (row) => row.overage],
  ['Charged', (row) => row.charged],
  ['Not counted', (row) => row.not_counted],
  ['Period', (row) => row.id],
  ['Note', (row) => (row.may_be_invoiced ? 'incomplete; may be invoiced already' : row.complete ? '' : 'incomplete')],
];

export function MeterPeriodsExport() {
  return (
    <ExportButton
      name="meter-periods"
      label="Meter periods"
      read={(cursor) => body(api.GET('/api/v1/meter-periods', { params: { query: { limit: 200, cursor } } }))}
      columns={COLUMNS}
    />
  );
}
