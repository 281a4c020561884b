// The frame of every chart: responsive width, text for screen readers, legend, and the data as a table.
import { useElementSize } from '@mantine/hooks';
import { type ReactNode, useState } from 'react';
import { type Column, Table } from '../ui/Table';

interface Legend {
  of: string;
  text: ReactNode;
}

export interface PlotProps<Row> {
  /** The chart in one sentence, for screen readers. */
  label: string;
  legend?: Legend[];
  /** The name of the table that has the same data. */
  name: string;
  rows: Row[];
  columns: Column<Row>[];
}

export function Plot<Row>(props: PlotProps<Row> & { height: number; children: (width: number) => ReactNode }) {
  const { name, rows, columns } = props;
  const { ref, width } = useElementSize();
  const [open, setOpen] = useState(false);
  const wide = Math.max(Math.floor(width), 240);
  return (
    <figure className="plot">
      <div ref={ref}>
        {width > 0 && (
          <svg
            className="chart"
            height={props.height}
            viewBox={`0 0 ${wide} ${props.height}`}
            role="img"
            aria-label={props.label}
          >
            {props.children(wide)}
          </svg>
        )}
        {width === 0 && <div style={{ height: props.height }} />}
      </div>
      {props.legend && (
        <div className="legend">
          {props.legend.map(({ of, text }) => (
            <span key={of} data-of={of}>
              {text}
            </span>
          ))}
        </div>
      )}
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>As a table</summary>
        {open && (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll it
          <section className="plot-table" tabIndex={0} aria-label={`${props.label} As a table.`}>
            <Table label={name} rows={rows} columns={columns} id={(row) => rows.indexOf(row)} />
          </section>
        )}
      </details>
    </figure>
  );
}

/** Horizontal grid lines with their labels. */
export function Grid(props: {
  ticks: number[];
  y: (value: number) => number;
  left: number;
  right: number;
  text?: (tick: number) => string;
}) {
  return (
    <g>
      {props.ticks.map((tick) => (
        <g key={tick}>
          <line className="grid" x1={props.left} x2={props.right} y1={props.y(tick)} y2={props.y(tick)} />
          <text x={props.left - 8} y={props.y(tick) + 4} textAnchor="end">
            {props.text?.(tick) ?? tick.toLocaleString('en')}
          </text>
        </g>
      ))}
    </g>
  );
}
