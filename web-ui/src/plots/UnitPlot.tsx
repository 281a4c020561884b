// The peak and the average use of a unit on each day, against its amount.
import type { Schemas } from '../api/client';
import { dateText } from '../format/time';
import { UTC } from '../format/timeZone';
import { shortDay } from './Bars';
import { Grid, Plot } from './Plot';
import { labelCount, ticks, topOf } from './scale';

const HEIGHT = 200;
const TOP = 10;
const BOTTOM = 26;

const decimal = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

export function UnitPlot({ usage: { unit, days, peak, amount } }: { usage: Schemas['UsageOfUnit'] }) {
  const top = topOf(days.flatMap((day) => [day.peak, day.amount ?? 0]));
  const left = 20 + 8 * Math.max(3, decimal.format(top).length);
  const y = (count: number) => TOP + (HEIGHT - TOP - BOTTOM) * (1 - count / top);
  return (
    <Plot
      label={`Use of ${unit} per day. The highest was ${decimal.format(peak)}.`}
      height={HEIGHT}
      legend={[
        { of: 'peak', text: 'Average' },
        { of: 'left', text: 'Peak' },
        { of: 'capacity', text: `Amount${amount == null ? '' : `, ${decimal.format(amount)} now`}` },
      ]}
      name={`Use of ${unit} per day`}
      rows={days}
      columns={[
        { label: 'Day', cell: ({ day }) => dateText(day, UTC) },
        {
          label: 'Amount',
          align: 'right',
          cell: (day) => (day.amount == null ? null : decimal.format(day.amount)),
        },
        { label: 'Peak', align: 'right', cell: (day) => decimal.format(day.peak) },
        { label: 'Average', align: 'right', cell: ({ mean }) => decimal.format(mean) },
        { label: 'Refusals', align: 'right', cell: ({ refusals }) => refusals },
      ]}
    >
      {(width) => {
        const step = (width - left) / Math.max(7, days.length);
        const every = Math.ceil(Math.max(7, days.length) / labelCount(width - left, 72, 8));
        const bar = (count: number) => ({ y: y(count), width: step * 0.8, height: y(0) - y(count) });
        return (
          <>
            <Grid ticks={ticks(top)} y={y} left={left} right={width} />
            {days.map((day, place) => {
              const x = left + place * step;
              return (
                <g key={day.day}>
                  <title>{`${dateText(day.day, UTC)}: at most ${day.peak}, ${decimal.format(day.mean)} on average`}</title>
                  <rect className="left" x={x + step * 0.1} {...bar(day.peak)} />
                  <rect className="peak" x={x + step * 0.1} {...bar(day.mean)} />
                  {day.amount != null && <path className="capacity" d={`M${x} ${y(day.amount)}h${step}`} />}
                  {place % every === 0 && x < width - 36 && (
                    <text x={x + step * 0.1} y={HEIGHT - 8}>
                      {shortDay(day.day)}
                    </text>
                  )}
                </g>
              );
            })}
          </>
        );
      }}
    </Plot>
  );
}
