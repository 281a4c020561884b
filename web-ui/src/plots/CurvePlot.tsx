// Duration curve: for each number of seats, the share of the time in which at least that many were in use.

import type { Curve } from '../api/analytics';
import { isUnlimited, seatNumber } from '../format/seats';
import { Grid, Plot } from './Plot';
import { labelCount, ticks, topOf } from './scale';

const HEIGHT = 240;
const LEFT = 40;
const TOP = 14;
const BOTTOM = 40;

const percent = new Intl.NumberFormat('en', { style: 'percent', maximumFractionDigits: 1 });

export function CurvePlot({ curve: { items, capacity } }: { curve: Curve }) {
  const used = items.filter(({ seats }) => seats > 0);
  const most = used.at(-1);
  const top = topOf([isUnlimited(capacity) ? 0 : capacity, most?.seats ?? 0]);
  const any = used[0]?.share ?? 0;
  const label = `Usage by share of time. At least one seat was in use ${percent.format(any)} of the time${most ? `, and ${most.seats} ${percent.format(most.share)}` : ''}. The capacity is ${seatNumber(capacity)}.`;
  return (
    <Plot
      label={label}
      height={HEIGHT}
      legend={[
        { of: 'peak', text: 'At least this many seats were in use' },
        { of: 'capacity', text: `Capacity, ${seatNumber(capacity)}` },
      ]}
      name="Usage by share of time"
      rows={items}
      columns={[
        { label: 'Seats', cell: ({ seats }) => `${seats} or more` },
        { label: 'Share of the time', align: 'right', cell: ({ share }) => percent.format(share) },
      ]}
    >
      {(width) => {
        const x = (share: number) => LEFT + (width - LEFT) * share;
        const y = (seats: number) => TOP + (HEIGHT - TOP - BOTTOM) * (1 - seats / top);
        // Drawn from the highest seat count, which has the smallest share, down to none.
        const down = [...used].reverse();
        const line = `M${x(0)} ${y(down[0]?.seats ?? 0)}${down
          .map(({ seats, share }) => `V${y(seats).toFixed(1)}H${x(share).toFixed(1)}`)
          .join('')}V${y(0)}`;
        return (
          <>
            <Grid ticks={ticks(top)} y={y} left={LEFT} right={width} />
            <path className="area" d={`${line}H${x(0)}Z`} />
            <path className="outline" d={line} />
            {!isUnlimited(capacity) && (
              <line className="capacity" x1={LEFT} x2={width} y1={y(capacity)} y2={y(capacity)} />
            )}
            {(labelCount(width - LEFT, 70, 5) < 5 ? [0, 0.5, 1] : [0, 0.25, 0.5, 0.75, 1]).map((share) => (
              <text
                key={share}
                x={x(share)}
                y={HEIGHT - 18}
                textAnchor={share === 0 ? 'start' : share === 1 ? 'end' : 'middle'}
              >
                {percent.format(share)}
              </text>
            ))}
            <text x={width} y={HEIGHT - 3} textAnchor="end">
              of the time
            </text>
          </>
        );
      }}
    </Plot>
  );
}
