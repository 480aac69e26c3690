import type { ValuesErrorDetail } from '../errors/errors.js';
import { SteppeError } from '../errors/steppe-error.js';
import { encodingOf, findControl, isUtf32, mayBeUtf16 } from './text-encoding.js';

/**
 * Decodes a text file from any editor. Supports UTF-8, and UTF-16 if a byte order mark or many zero bytes indicate it.
 * Removes the mark and converts line endings to `\n`.
 * @throws ENCODING_INVALID with the line, the column, the likely cause and a solution, because guessing a code page
 * would corrupt the text
 */
export function decodeText(bytes: Uint8Array, { keepsLineEnds = false }: DecodeOptions = {}): string {
  if (isUtf32(bytes)) throw invalid({ line: 1, column: 1 }, `is UTF-32${SAVE}`);
  const encoding = encodingOf(bytes);
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    throw undecodable(bytes, encoding, error);
  }
  if (text.includes('\0')) {
    throw mayBeUtf16(bytes)
      ? invalid(placeOf(text, text.indexOf('\0')), `is a zero byte, as in UTF-16 without a byte order mark${SAVE}`)
      : binary(text);
  }
  return keepsLineEnds && text.includes('\n') ? withoutMark(text) : cleanText(text);
}

export interface DecodeOptions {
  /** Keeps `\r\n` unchanged, for files that embed others, such as scripts. Default: false. */
  readonly keepsLineEnds?: boolean;
}

/**
 * Decodes text whose relevant parts are ASCII, such as keys, certificates and ids. Never fails, because all other
 * characters can only be in comments.
 */
export function decodeAsciiText(bytes: Uint8Array): string {
  try {
    return decodeText(bytes);
  } catch {
    return cleanText(new TextDecoder('latin1').decode(bytes));
  }
}

/**
 * Decodes a text that arrives in chunks, such as standard input. Returns each part immediately and keeps its line
 * endings.
 * @throws ENCODING_INVALID
 */
export async function* decodeTextStream(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let line = 1;
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(encodingOf(chunk), { fatal: true });
    try {
      const text = decoder.decode(chunk, { stream: true });
      line += text.split('\n').length - 1;
      yield text;
    } catch (error) {
      throw undecodable(chunk, decoder.encoding, error, line);
    }
  }
}

/** Removes a byte order mark and converts line endings to `\n`. */
export function cleanText(text: string): string {
  const own = withoutMark(text);
  return own.includes('\r') ? own.replaceAll(/\r\n?/g, '\n') : own;
}

const withoutMark = (text: string): string => (text.startsWith('\ufeff') ? text.slice(1) : text);

const SAVE = '; save it as UTF-8';

/** The error for bytes that are invalid in their apparent encoding. @param firstLine - line number of the first byte */
function undecodable(bytes: Uint8Array, encoding: string, cause: unknown, firstLine = 1): Error {
  const lenient = new TextDecoder(encoding).decode(bytes);
  if (findControl(lenient) !== -1) return binary(lenient, firstLine, cause);
  const problem =
    encoding === 'utf-8'
      ? 'is not UTF-8: the text seems to use a legacy code page, such as Windows-1252 or Shift-JIS'
      : 'is not UTF-16, unlike the text before it';
  return invalid(placeOf(lenient, lenient.indexOf('\ufffd'), firstLine), `${problem}${SAVE}`, cause);
}

/** The error for text with control characters that only occur in binary data. */
function binary(text: string, firstLine = 1, cause?: unknown): Error {
  const place = placeOf(text, findControl(text), firstLine);
  return invalid({ ...place, isBinary: true }, 'is a control character: this is binary data, not text', cause);
}

interface Place {
  readonly line: number;
  /** In characters, starting at 1. */
  readonly column: number;
}

function placeOf(text: string, index: number, firstLine = 1): Place {
  const lines = cleanText(text.slice(0, index)).split('\n');
  return { line: firstLine + lines.length - 1, column: Array.from(lines.at(-1) ?? '').length + 1 };
}

function invalid(
  detail: Place & { readonly isBinary?: true },
  problem: string,
  cause?: unknown,
): SteppeError<ValuesErrorDetail> {
  const message = `line ${detail.line}, column ${detail.column} ${problem}`;
  return new SteppeError({ code: 'ENCODING_INVALID', ...detail }, message, { cause });
}
