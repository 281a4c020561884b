// Sends a table to the server, which reads, checks and imports it.
import { api, Problem, type Schemas, sendChange } from './client';

export type Report = Schemas['ImportReport'];
export type TableFile = Pick<Schemas['ImportRequest'], 'file' | 'encoding'>;

const BYTES_MAX = 8 * 1024 * 1024;

const invalid = (problem: string) =>
  new Problem({ code: 'INVALID_REQUEST', detail: problem, errors: [{ field: 'file', problem }] });

// The page shows the ignored columns before it offers the import.
const send = (table: TableFile, check: boolean) =>
  sendChange(() => api.POST('/api/v1/imports', { body: { ...table, check, ignore_unknown_columns: true } }));

function base64(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '');
    reader.onerror = () => reject(invalid('the file was changed or cannot be read; choose it again'));
    reader.readAsDataURL(file);
  });
}

/** Checks a file. The result contains its bytes, so that exactly what was checked is imported. */
export async function checkTable(file: File, encoding: string | null): Promise<{ table: TableFile; report: Report }> {
  if (file.size > BYTES_MAX) throw invalid('the file has more than 8 MiB; split it');
  const table = { file: await base64(file), encoding };
  return { table, report: await send(table, true) };
}

/** Each call creates a part of what is missing. */
export async function importTable(table: TableFile, onProgress: (remaining: number) => void): Promise<Report> {
  for (;;) {
    const report = await send(table, false);
    if (report.remaining === 0) return report;
    onProgress(report.remaining);
  }
}
