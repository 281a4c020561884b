import { useDialogSubject } from '../drafts';

/** The rows of a list that were ticked. They stay selected while other pages of the list load. */
export interface Selection<Row> {
  rows: Row[];
  has: (id: string) => boolean;
  toggle: (rows: Row[], isSelected: boolean) => void;
  clear: () => void;
  id: (row: Row) => string;
  /** The row's name for screen readers. */
  name: (row: Row) => string;
}

export function useSelection<Row>(id: (row: Row) => string, name: (row: Row) => string): Selection<Row> {
  const [rows, setRows] = useDialogSubject<Row[]>([]);
  const selected = new Map(rows.map((row) => [id(row), row]));
  return {
    rows,
    has: (id) => selected.has(id),
    toggle: (rows, isSelected) => {
      const next = new Map(selected);
      for (const row of rows) {
        if (isSelected) next.set(id(row), row);
        else next.delete(id(row));
      }
      setRows([...next.values()]);
    },
    clear: () => setRows([]),
    id,
    name,
  };
}
