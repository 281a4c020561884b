// Turns a user's file into text, by the same rule as the command line.

const MARKS: Record<string, string> = { '239,187': 'utf-8', '255,254': 'utf-16le', '254,255': 'utf-16be' };

/**
 * Reads a file by its byte order mark, else as UTF-8, else in the `named` encoding. Returns `undefined` if it is not
 * text in that encoding. Only the first `bytesMax` bytes are read.
 */
export async function readText(file: Blob, bytesMax: number, named?: string): Promise<string | undefined> {
  const bytes = new Uint8Array(await file.slice(0, bytesMax).arrayBuffer());
  const read = (encoding: string) => {
    try {
      const text = new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: file.size > bytesMax });
      return text.includes('\0') ? undefined : text;
    } catch {
      return undefined;
    }
  };
  const marked = MARKS[bytes.subarray(0, 2).join()];
  if (marked) return read(marked);
  return read('utf-8') ?? (named ? read(named) : undefined);
}

/** The error for a file that a program wrote, and that is therefore UTF-8 unless it was changed. */
export const notUtf8 = (file: File) => `${file.name} is not a text file in UTF-8. Choose the original file.`;
