// Comma-separated values (RFC 4180).

type Value = string | number | null | undefined;

/** Where a formula could begin, also for a spreadsheet that splits at another separator. The import reverses this. */
const FORMULA = /(^|[;\t\r\n])(?=[ "']*[=+\-@])/g;

/** Puts a quote before a text that spreadsheets would run as a formula. */
function field(value: Value): string {
  const text = typeof value === 'string' ? value.replace(FORMULA, "$1'") : String(value ?? '');
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Each column's name and value. */
export type Columns<T> = [name: string, of: (row: T) => Value][];

export function csv<T>(rows: T[], columns: Columns<T>): string {
  const head = columns.map(([name]) => field(name));
  const lines = [head, ...rows.map((row) => columns.map(([, of]) => field(of(row))))];
  return lines.map((line) => `${line.join(',')}\r\n`).join('');
}
