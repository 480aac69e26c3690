/** Supported encodings. */
export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Detects the encoding of a text: UTF-8, unless a byte order mark or many zero bytes indicate UTF-16. */
export function encodingOf(bytes: Uint8Array): TextEncoding {
  const marked = markedEncoding(bytes);
  if (marked !== undefined) return marked;
  if (!bytes.includes(0)) return 'utf-8';
  // ASCII characters in UTF-16 have one zero byte each. No other text has as many.
  const zeros = [0, 0];
  for (const [n, byte] of bytes.entries()) if (byte === 0) zeros[n % 2] = (zeros[n % 2] as number) + 1;
  const [even, odd] = zeros as [number, number];
  if (Math.max(even, odd) <= bytes.length / 4 || Math.min(even, odd) > bytes.length / 16) return 'utf-8';
  return even > odd ? 'utf-16be' : 'utf-16le';
}

/** The encoding indicated by a UTF-16 byte order mark; `undefined` if there is none. */
export function markedEncoding(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : undefined;
}

/** Number of characters that are checked. */
const SAMPLE = 64;
/** The last character in common use. Higher values look like line endings in UTF-16. */
const LAST_USED = 0x2ffff;

/** Whether bytes are text in UTF-32, which is hardly ever intended. Each character is a number with four bytes. */
export function isUtf32(bytes: Uint8Array): boolean {
  if (bytes.length === 0 || bytes.length % 4 !== 0) return false;
  const view = new DataView(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, 4 * SAMPLE));
  return [true, false].some((isLittle) => {
    for (let at = 0; at < view.byteLength; at += 4) {
      const point = view.getUint32(at, isLittle);
      if (point === 0 || point > LAST_USED) return false;
    }
    return true;
  });
}

/** Characters that never occur in text. Old files may end with 0x1a, and terminal output contains 0x1b. */
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\u0000-\u0008\u000e-\u0019\u001c-\u001f]/;

/** Position of the first character that indicates binary data; -1 if there is none. */
export const findControl = (text: string): number => text.search(CONTROL);

/** Whether bytes could be UTF-16 without a byte order mark, in a language with few ASCII characters. */
export function mayBeUtf16(bytes: Uint8Array): boolean {
  return (['utf-16le', 'utf-16be'] as const).some((encoding) => {
    // The code points of one language cluster together; those of binary data are scattered.
    const upper = new Set(bytes.filter((_, index) => index % 2 === (encoding === 'utf-16le' ? 1 : 0)));
    return upper.size <= 3 && findControl(new TextDecoder(encoding).decode(bytes)) === -1;
  });
}
