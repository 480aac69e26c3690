/** As large as the files that agents read. */
const MAX_BYTES = 8 * 1_024 * 1_024;

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

function decoded(bytes: Uint8Array): string | undefined {
  try {
    // The decoder drops the byte order mark.
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** The text of a file in UTF-8, or in UTF-16 with a byte order mark, with LF as its line ending. @throws for other files */
export async function readText(file: Pick<File, 'name' | 'size' | 'arrayBuffer'>): Promise<string> {
  if (file.size > MAX_BYTES) throw new Error(`"${file.name}" is larger than 8 MiB.`);
  const text = decoded(new Uint8Array(await file.arrayBuffer()));
  if (text === undefined || text.includes('\0')) {
    throw new Error(`"${file.name}" is not text in UTF-8, or in UTF-16 with a byte order mark.`);
  }
  return text.replace(/\r\n?/g, '\n');
}
