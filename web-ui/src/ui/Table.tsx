// A table that turns into a list of cards on narrow screens.
import { Button, Center, Select, VisuallyHidden } from '@mantine/core';
import { IconArrowDown, IconArrowUp } from '@tabler/icons-react';
import type { ReactNode } from 'react';
import type { Order } from '../api/queries';
import { EmptyState, QueryResult } from './QueryResult';
import type { Selection } from './useSelection';

export interface Column<T, Key extends string = string> {
  label: string;
  cell: (row: T) => ReactNode;
  align?: 'right';
  /** For texts of any length, such as names: they wrap, so that other columns stay visible. */
  wrap?: boolean;
  /** Hidden on narrow screens. */
  wide?: boolean;
  /** The API's sort key for this column, and the order of the first click. */
  sort?: Key;
  first?: Order;
}

export interface Sorting<Key extends string> {
  sort: Key;
  order: Order;
  onSort: (sort: Key, order: Order) => void;
}

interface Frame<T, Key extends string> {
  label: string;
  columns: Column<T, Key>[];
  sorting?: Sorting<Key>;
  /** The box that selects all rows. */
  selectAll?: ReactNode;
  children: ReactNode;
}

// Explicit roles, because a table that CSS lays out as cards loses its implicit ones.
// biome-ignore-start lint/a11y/noRedundantRoles: see above

/** A table without its rows. */
export function TableFrame<T, Key extends string>(props: Frame<T, Key>) {
  const { label, columns, sorting, selectAll, children } = props;
  return (
    <div className="scroll">
      <table className="table" role="table" aria-label={label}>
        <thead role="rowgroup">
          <tr role="row">
            {selectAll && (
              <th role="columnheader" className="select" scope="col">
                {selectAll}
              </th>
            )}
            {columns.map((column) => (
              <HeaderCell key={column.label} column={column} sorting={sorting} />
            ))}
          </tr>
        </thead>
        <tbody role="rowgroup">{children}</tbody>
      </table>
    </div>
  );
}

function HeaderCell<T, Key extends string>({ column, sorting }: { column: Column<T, Key>; sorting?: Sorting<Key> }) {
  const { label, align, sort } = column;
  const is = sorting !== undefined && sort === sorting.sort ? sorting.order : null;
  const turned = is === 'asc' ? 'desc' : 'asc';
  const Arrow = is === 'desc' ? IconArrowDown : IconArrowUp;
  return (
    <th
      role="columnheader"
      data-align={align}
      scope="col"
      aria-sort={is === null ? undefined : is === 'asc' ? 'ascending' : 'descending'}
    >
      {sorting && sort ? (
        <button
          type="button"
          className="sort"
          data-sorted={is ?? undefined}
          onClick={() => sorting.onSort(sort, is === null ? (column.first ?? 'asc') : turned)}
        >
          {label}
          <Arrow size={12} className="sort-arrow" aria-hidden />
        </button>
      ) : (
        label || <VisuallyHidden>Actions</VisuallyHidden>
      )}
    </th>
  );
}

export function TableRow<T, Key extends string>(props: {
  row: T;
  columns: Column<T, Key>[];
  selection?: Selection<T>;
}) {
  const { row, columns, selection } = props;
  const isSelected = selection?.has(selection.id(row));
  return (
    <tr role="row" data-selected={isSelected || undefined}>
      {selection && (
        <td role="cell" className="select">
          <input
            type="checkbox"
            aria-label={`Select ${selection.name(row)}`}
            checked={isSelected}
            onChange={(event) => selection.toggle([row], event.currentTarget.checked)}
          />
        </td>
      )}
      {columns.map(({ label, cell, align, wrap, wide }) => {
        const content = cell(row);
        return (
          <td
            key={label}
            role="cell"
            data-label={label}
            data-align={align}
            data-wrap={wrap}
            data-wide={wide}
            data-empty={content == null || undefined}
          >
            {content ?? (label && <span className="dim">–</span>)}
          </td>
        );
      })}
    </tr>
  );
}

// biome-ignore-end lint/a11y/noRedundantRoles: see above

function SelectAll<T>({ rows, selection }: { rows: T[]; selection: Selection<T> }) {
  const count = rows.filter((row) => selection.has(selection.id(row))).length;
  return (
    <input
      type="checkbox"
      aria-label="Select all"
      ref={(box) => {
        if (box) box.indeterminate = count > 0 && count < rows.length;
      }}
      checked={count > 0 && count === rows.length}
      onChange={(event) => selection.toggle(rows, event.currentTarget.checked)}
    />
  );
}

export function Table<T, Key extends string = string>(props: {
  label: string;
  rows: T[];
  columns: Column<T, Key>[];
  /** The key of a row that has no member `id`. */
  id?: (row: T) => string | number;
  sorting?: Sorting<Key>;
  selection?: Selection<T>;
}) {
  const { rows, columns, selection, id = (row) => (row as { id: string }).id } = props;
  const selectAll = selection && <SelectAll rows={rows} selection={selection} />;
  return (
    <TableFrame label={props.label} columns={columns} sorting={props.sorting} selectAll={selectAll}>
      {rows.map((row) => (
        <TableRow key={id(row)} row={row} columns={columns} selection={selection} />
      ))}
    </TableFrame>
  );
}

/** Selects the sort order on narrow screens, where the column headers are hidden. */
export function SortSelect<T, Key extends string>({
  columns,
  sorting,
}: {
  columns: Column<T, Key>[];
  sorting: Sorting<Key>;
}) {
  const choice = columns.flatMap(({ label, sort, first = 'asc' }) => (sort ? [{ value: sort, label, first }] : []));
  return (
    <Select
      hiddenFrom="sm"
      size="xs"
      w={150}
      leftSection="Sort"
      leftSectionWidth={44}
      allowDeselect={false}
      aria-label="Sort by"
      data={choice}
      value={sorting.sort}
      onChange={(value) => {
        const chosen = choice.find((one) => one.value === value);
        if (chosen) sorting.onSort(chosen.value as Key, chosen.first);
      }}
    />
  );
}

interface Pages<T> {
  data?: { pages: { items: T[] }[] };
  error: Error | null;
  refetch: () => unknown;
  hasNextPage: boolean;
  isFetchingNextPage: boolean;
  fetchNextPage: () => unknown;
}

/** A list that loads page by page. */
export function PagedTable<T, Key extends string = string>(props: {
  label: string;
  query: Pages<T>;
  columns: Column<T, Key>[];
  /** The key of a row that has no member `id`. */
  id?: (row: T) => string | number;
  empty: ReactNode;
  sorting?: Sorting<Key>;
  selection?: Selection<T>;
}) {
  const { query } = props;
  return (
    <QueryResult query={query}>
      {(data) => {
        const rows = data.pages.flatMap(({ items }) => items);
        if (rows.length === 0 && !query.hasNextPage) return props.empty;
        return (
          <>
            {rows.length > 0 ? (
              <Table
                label={props.label}
                rows={rows}
                columns={props.columns}
                id={props.id}
                sorting={props.sorting}
                selection={props.selection}
              />
            ) : (
              <EmptyState title="No matches so far">Select "Show more" to search older entries.</EmptyState>
            )}
            <LoadMore query={query} />
          </>
        );
      }}
    </QueryResult>
  );
}

function LoadMore({ query }: { query: Omit<Pages<unknown>, 'data'> }) {
  if (!query.hasNextPage) return null;
  return (
    <Center p="sm">
      <Button variant="default" loading={query.isFetchingNextPage} onClick={() => query.fetchNextPage()}>
        Show more
      </Button>
    </Center>
  );
}
