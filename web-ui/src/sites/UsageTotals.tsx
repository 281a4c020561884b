// The totals of a usage report, as both sides see them.
import type { Schemas } from '../api/client';
import { gapsText } from '../format/gaps';
import { seatNumber } from '../format/seats';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { countsText } from '../format/units';
import { Status } from '../ui/Status';
import { Table } from '../ui/Table';

export function UsageTotals({ usage, grant }: { usage: Schemas['UsageSummary']; grant: Schemas['SiteGrant'] }) {
  const period = `Usage from ${dateText(usage.from, UTC)} to ${dateText(usage.to, UTC)}`;
  const counts = (label: string, member: 'unit_peaks' | 'meter_totals') =>
    usage.licenses.some((license) => license[member])
      ? [{ label, wrap: true, cell: (license: Schemas['TrueUp']) => countsText(license[member]) }]
      : [];
  return (
    <>
      {usage.gaps && <Status tone="warn">{gapsText(usage.gaps)}</Status>}
      <Table
        label={period}
        rows={usage.licenses}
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
          ...counts('Units at most', 'unit_peaks'),
          ...counts('Used so far', 'meter_totals'),
        ]}
      />
    </>
  );
}
