import { appendFileSync, closeSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';

/**
 * Adds a line at the end of a file. Everything else stays as it is, including its mode, its links, its line ends, and a missing
 * line end after the last line.
 */
export function addLine(file: string, line: string): void {
  const text = readLatin1(file);
  const lineEnd = text.includes('\r\n') ? '\r\n' : '\n';
  appendFileSync(file, text === '' || text.endsWith('\n') ? `${line}${lineEnd}` : `${lineEnd}${line}`);
}

/** Removes the lines that match, with the line end that {@link addLine} has added. @returns whether there were any */
export function removeLines(file: string, matches: (line: string) => boolean): boolean {
  const text = readLatin1(file);
  // Each line with its line end.
  const lines = text.match(/[^\n]+\n?|\n/g) ?? [];
  const isRemoved = (line: string): boolean => matches(line.replace(/\r?\n$/, ''));
  if (!lines.some(isRemoved)) return false;
  const last = lines.at(-1) ?? '';
  const rest = lines.filter((line) => !isRemoved(line)).join('');
  const kept = isRemoved(last) && !last.endsWith('\n') ? rest.replace(/\r?\n$/, '') : rest;
  overwrite(file, text, kept);
  return true;
}

export const hasLine = (file: string, line: string): boolean =>
  readLatin1(file).split(/\r?\n/).includes(Buffer.from(line).toString('latin1'));

/** The bytes of a file, one character each, so that any encoding is preserved. Empty if there is no file. */
function readLatin1(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}

/** Writes only what changes, into the same file. It only shrinks, so a full disk cannot corrupt it. */
function overwrite(file: string, before: string, after: string): void {
  let same = 0;
  while (same < after.length && before[same] === after[same]) same += 1;
  const descriptor = openSync(file, 'r+');
  try {
    const bytes = Buffer.from(after.slice(same), 'latin1');
    for (let at = 0; at < bytes.length; ) at += writeSync(descriptor, bytes, at, bytes.length - at, same + at);
    ftruncateSync(descriptor, after.length);
  } finally {
    closeSync(descriptor);
  }
}
