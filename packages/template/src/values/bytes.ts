import { isUtf8 } from 'node:buffer';

// As in Go, template strings can hold any bytes, so that a template can write a decoded key store. Bytes that are not
// UTF-8 are represented by the lone surrogates U+DC80 to U+DCFF, which valid text never contains.

const FIRST = 0xdc00;
const BYTES = /([\udc80-\udcff]+)/u;
/** Matches valid UTF-8 sequences in a Latin-1 string, or one invalid byte. */
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xed[\x80-\x9f][\x80-\xbf]|\xf0[\x90-\xbf][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|\xf4[\x80-\x8f][\x80-\xbf]{2}|[\x80-\xff]/g;

/** Whether a string has bytes that are not UTF-8. */
export const hasRawBytes = (text: string): boolean => /\p{Cs}/u.test(text);

/** Converts bytes, such as the content of a file, to a string for a template. Keeps bytes that are not UTF-8. */
export function textFromBytes(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (isUtf8(buffer)) return buffer.toString();
  return buffer
    .toString('latin1')
    .replace(SEQUENCE, (sequence) =>
      sequence.length === 1
        ? String.fromCharCode(FIRST + sequence.charCodeAt(0))
        : Buffer.from(sequence, 'latin1').toString(),
    );
}

/** Converts a template's output to the bytes of its file. */
export function bytesFromText(text: string): Buffer {
  const parts = text.split(BYTES);
  if (parts.length === 1) return Buffer.from(text);
  return Buffer.concat(
    parts.map((part, n) =>
      n % 2 === 0 ? Buffer.from(part) : Buffer.from(part.split('').map((unit) => unit.charCodeAt(0) - FIRST)),
    ),
  );
}
