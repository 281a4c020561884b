// The totals of a usage report, as both sides see them.
import type { Schemas } from '../api/client';
import { seatNumber } from '../format/seats';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { countsText } from '../format/units';
import { Table } from '../ui/Table';

export function UsageTotals({ usage, grant }: { usage: Schemas['UsageSummary']; grant: Schemas['SiteGrant'] }) {
  const period = `Usage from ${dateText(usage.from, UTC)} to ${dateText(usage.to, UTC)}`;
  return (
    <Table
      label={period}
      rows={usage.licenses}
      id={({ id }) => id}
      columns={[
        {
          label: period,
          wrap: true,
          cell: ({ id }) => grant.licenses.find((license) => license.id === id)?.name ?? id,
        },
        { label: 'Seats', align: 'right', cell: ({ seats }) => seatNumber(seats) },
        { label: 'Peak', align: 'right', cell: ({ peak }) => peak },
        { label: 'Seats over', align: 'right', cell: ({ seats_over }) => seats_over },
        { label: 'Hours over', align: 'right', cell: ({ hours_over }) => hours_over },
        ...(usage.licenses.some(({ unit_peaks }) => unit_peaks)
          ? [
              {
                label: 'Units at most',
                wrap: true,
                cell: ({ unit_peaks }: Schemas['TrueUp']) => countsText(unit_peaks),
              },
            ]
          : []),
      ]}
    />
  );
}
