// Sends a table to the server, which reads, checks and imports it.
import { api, Problem, type Schemas, sendChange } from './client';

export type Report = Schemas['ImportReport'];
export type Preview = Schemas['ImportPreview'];

/** What the user has decided about a file. */
export type Choices = Omit<Schemas['ImportRequest'], 'file' | 'check'>;

type TableRequest = Choices & { file: string };

export const MEBIBYTES_MAX = 16;

const invalid = (problem: string) =>
  new Problem({ code: 'INVALID_REQUEST', detail: problem, errors: [{ field: 'file', problem }] });

/** The bytes of a file in base64. */
export function readFile(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    if (file.size > MEBIBYTES_MAX * 2 ** 20) throw invalid(`the file has more than ${MEBIBYTES_MAX} MiB; split it`);
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '');
    reader.onerror = () => reject(invalid('the file was changed or cannot be read; choose it again'));
    reader.readAsDataURL(file);
  });
}

export async function previewTable(body: TableRequest): Promise<Preview> {
  try {
    return await sendChange(() => api.POST('/api/v1/imports/preview', { body }));
  } catch (error) {
    if (!(error instanceof Problem && error.status === 413)) throw error;
    throw invalid("the file is too large for a proxy in front of usher; raise the proxy's limit, or split the file");
  }
}

/** Imports the table in several calls, each of which applies some changes. A retry applies only the missing ones. */
export async function importTable(body: TableRequest, onProgress: (remaining: number) => void): Promise<Report> {
  for (;;) {
    const report = await sendChange(() => api.POST('/api/v1/imports', { body }));
    if (report.remaining === 0) return report;
    onProgress(report.remaining);
  }
}
