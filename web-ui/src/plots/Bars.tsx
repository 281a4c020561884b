// The bars of a plot over days or months.
import { Grid, Plot, type PlotProps } from './Plot';
import { labelCount, ticks, topOf } from './scale';

const HEIGHT = 200;
const TOP = 10;
const BOTTOM = 26;
/** The width of a character on an axis. */
const CHARACTER = 7;

interface Bar {
  label: string;
  value: number;
  /** The shares of the value, from the bottom. `of` selects the colour. */
  parts?: { of: string; value: number }[];
  /** Shown while the pointer is on the bar. */
  title?: string;
}

const dayAndMonth = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', timeZone: 'UTC' });

/** The label of a day in UTC, such as "4 Jan". */
export const shortDay = (day: string) => dayAndMonth.format(new Date(day));

const widthOf = (texts: string[]) => Math.max(0, ...texts.map(({ length }) => length)) * CHARACTER;

type BarsProps = { bars: Bar[]; tickText?: (tick: number) => string };

export function BarPlot<Row>(props: PlotProps<Row> & BarsProps) {
  return (
    <Plot {...props} height={HEIGHT}>
      {(width) => <Bars {...props} width={width} />}
    </Plot>
  );
}

function Bars(props: BarsProps & { width: number }) {
  const { bars, width, tickText = (tick) => tick.toLocaleString('en') } = props;
  const top = topOf(bars.map(({ value }) => value));
  const left = widthOf(ticks(top).map(tickText)) + 12;
  const y = (value: number) => TOP + (HEIGHT - TOP - BOTTOM) * (1 - value / top);
  const places = Math.max(7, bars.length);
  const step = (width - left) / places;
  const every = Math.ceil(places / labelCount(width - left, widthOf(bars.map(({ label }) => label)) * 1.6, 12));
  return (
    <>
      <Grid ticks={ticks(top)} y={y} left={left} right={width} text={tickText} />
      {bars.map(({ label, value, title, parts = [{ of: 'peak', value }] }, place) => {
        const x = left + (place + 0.15) * step;
        const upTo = (count: number) => y(parts.slice(0, count).reduce((sum, { value }) => sum + value, 0));
        return (
          <g key={label}>
            {title && <title>{title}</title>}
            {parts.map(({ of }, nth) => (
              <rect
                key={of}
                className="peak"
                data-of={of}
                x={x}
                y={upTo(nth + 1)}
                width={step * 0.7}
                height={upTo(nth) - upTo(nth + 1)}
              />
            ))}
            {/* Counted from the end, so that the newest bar has a label. */}
            {(bars.length - 1 - place) % every === 0 && (
              <text x={x + step * 0.35} y={HEIGHT - 8} textAnchor="middle">
                {label}
              </text>
            )}
          </g>
        );
      })}
    </>
  );
}
