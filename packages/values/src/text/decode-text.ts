import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import type { ValuesErrorDetail } from '../errors/errors.js';
import { SteppeError } from '../errors/steppe-error.js';

export interface DecodeOptions {
  /** Keeps `\r\n` unchanged, for files that embed others, such as scripts. Default: false. */
  readonly keepsLineEnds?: boolean;
  /** The name of the file, with which the message of an error begins. */
  readonly name?: string;
}

/**
 * Decodes a text file in UTF-8, or in UTF-16 with a byte order mark. Removes the mark and converts line endings to `\n`.
 * @throws ENCODING_INVALID with the line and the column, because guessing another encoding would corrupt the text
 */
export function decodeText(bytes: Uint8Array, { keepsLineEnds = false, name }: DecodeOptions = {}): string {
  const text = decodeExactText(bytes, name);
  return keepsLineEnds && text.includes('\n') ? text : cleanText(text);
}

/** Decodes as {@link decodeText} does, but changes no line ending. @throws ENCODING_INVALID */
export const decodeExactText = (bytes: Uint8Array, name?: string): string => decode(bytes, { fatal: true, name });

/**
 * Decodes text whose relevant parts are ASCII, such as keys and certificates. Invalid bytes become U+FFFD, because they can only
 * be in comments.
 * @throws ENCODING_INVALID for a zero byte
 */
export const decodeAsciiText = (bytes: Uint8Array, name?: string): string =>
  cleanText(decode(bytes, { fatal: false, name }));

/**
 * Decodes a text that arrives in chunks, such as standard input. Returns each part immediately and keeps its line
 * endings.
 * @throws ENCODING_INVALID
 */
export async function* decodeTextStream(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: Decoder | undefined;
  let line = 1;
  for await (const chunk of chunks) {
    decoder ??= createDecoder(chunk, true);
    const text = decodeWith(decoder, chunk, { stream: true, line });
    line += text.split('\n').length - 1;
    yield text;
  }
  if (decoder !== undefined) decodeWith(decoder, new Uint8Array(), { line });
}

/** Whether bytes begin with a byte order mark, which declares that they are text. */
export const hasByteOrderMark = (bytes: Uint8Array): boolean => getBOMEncoding(bytes) !== null;

/** Removes a byte order mark and converts line endings to `\n`. */
export function cleanText(text: string): string {
  const own = text.startsWith('\ufeff') ? text.slice(1) : text;
  return own.includes('\r') ? own.replaceAll(/\r\n?/g, '\n') : own;
}

type Decoder = InstanceType<typeof TextDecoder>;

interface Part {
  /** Whether more bytes follow. */
  readonly stream?: boolean;
  /** The line in which the bytes begin. */
  readonly line?: number;
  readonly name?: string | undefined;
}

const createDecoder = (start: Uint8Array, fatal: boolean): Decoder =>
  new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal });

const decode = (bytes: Uint8Array, { fatal, ...part }: Part & { readonly fatal: boolean }): string =>
  decodeWith(createDecoder(bytes, fatal), bytes, part);

function decodeWith(decoder: Decoder, bytes: Uint8Array, { stream = false, ...part }: Part): string {
  let text: string;
  try {
    text = decoder.decode(bytes, { stream });
  } catch {
    const [valid = ''] = new TextDecoder(decoder.encoding).decode(bytes).split('\ufffd', 1);
    throw invalidAfter(valid, `is not ${decoder.encoding.toUpperCase()}`, part);
  }
  // ASCII in UTF-16 without a mark is valid UTF-8, with a zero beside each character.
  const zero = text.indexOf('\0');
  if (zero === -1) return text;
  throw invalidAfter(
    text.slice(0, zero),
    'is a zero byte, as in binary data or UTF-16 without a byte order mark',
    part,
  );
}

/** @param valid - the text before the problem */
function invalidAfter(valid: string, problem: string, { line: first = 1, name }: Part): SteppeError<ValuesErrorDetail> {
  const lines = cleanText(valid).split('\n');
  const [line, column] = [first + lines.length - 1, Array.from(lines.at(-1) ?? '').length + 1];
  const message = `line ${line}, column ${column} ${problem}; save it as UTF-8`;
  return new SteppeError(
    { code: 'ENCODING_INVALID', line, column },
    name === undefined ? message : `${name}: ${message}`,
  );
}
