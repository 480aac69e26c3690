import type { Cursor } from './cursor.js';
import { syntaxError, type Position } from './document.js';

const NAMED: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  '"': '"',
};
const CODE_POINT: Readonly<Record<string, RegExp>> = { u: /[0-9a-fA-F]{4}/y, U: /[0-9a-fA-F]{8}/y };
/** Escaped bytes; several together can be one character in UTF-8. */
const BYTES = /(?:\\x[0-9a-fA-F]{2}|\\[0-3][0-7]{2})+/y;
const MAX_CODE_POINT = 0x10ffff;

/** Reads a quoted string, starting at the opening quote. Text within `${…}` is kept unchanged. */
export function readQuoted(cursor: Cursor): string {
  const start = cursor.position();
  cursor.offset += 1;
  let text = '';
  for (;;) {
    const char = cursor.peek();
    if (char === '' || char === '\n') throw syntaxError(start, 'literal not terminated');
    if (char === '"') {
      cursor.offset += 1;
      return text;
    }
    if (char === '$' && cursor.peek(1) === '{') text += readInterpolation(cursor, start);
    else if (char === '\\') text += readEscape(cursor);
    else {
      text += char;
      cursor.offset += 1;
    }
  }
}

/** Reads a template such as `${attr.x}` with balanced braces. Quotes within it do not end the string. */
function readInterpolation(cursor: Cursor, start: Position): string {
  const from = cursor.offset;
  let depth = 0;
  do {
    const char = cursor.peek();
    if (char === '') throw syntaxError(start, 'literal not terminated');
    if (char === '{') depth += 1;
    else if (char === '}') depth -= 1;
    cursor.offset += 1;
  } while (depth > 0 || cursor.offset === from + 1);
  return cursor.text.slice(from, cursor.offset);
}

function readEscape(cursor: Cursor): string {
  const bytes = cursor.take(BYTES);
  if (bytes !== undefined) return decodeBytes(bytes);
  const at = cursor.position();
  const letter = cursor.peek(1);
  cursor.offset += 2;
  const named = NAMED[letter];
  if (named !== undefined) return named;
  const pattern = CODE_POINT[letter];
  const point = pattern === undefined ? Number.NaN : Number.parseInt(cursor.take(pattern) ?? '', 16);
  if (!(point <= MAX_CODE_POINT)) throw syntaxError(at, 'illegal char escape');
  return String.fromCodePoint(point);
}

/** Bytes that are not UTF-8 become U+FFFD. */
function decodeBytes(escapes: string): string {
  const bytes = [...escapes.matchAll(/\\(?:x(..)|(...))/g)].map(([, hex, octal = '']) =>
    hex === undefined ? Number.parseInt(octal, 8) : Number.parseInt(hex, 16),
  );
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(Uint8Array.from(bytes));
}

/** Reads `<<MARK … MARK`. With `<<-`, the indentation of the closing marker is removed from every line. */
export function readHeredoc(cursor: Cursor): string {
  const start = cursor.position();
  const opening = /^<<(-?)([A-Za-z_][\w-]*)\r?\n/.exec(cursor.text.slice(cursor.offset, cursor.offset + 256));
  if (opening === null) throw syntaxError(start, 'heredoc anchor expected');
  cursor.offset += opening[0].length;
  const [, dash, mark] = opening;
  const lines: string[] = [];
  while (!cursor.done) {
    const end = cursor.text.indexOf('\n', cursor.offset);
    const line = cursor.text.slice(cursor.offset, end === -1 ? undefined : end);
    if (line.trim() === mark) {
      // The newline is not consumed, because it ends the entry.
      cursor.offset += line.length;
      return (dash === '-' ? dedent(lines, /^\s*/.exec(line)?.[0] ?? '') : lines).map((text) => `${text}\n`).join('');
    }
    if (end === -1) break;
    lines.push(line);
    cursor.offset = end + 1;
  }
  throw syntaxError(start, 'heredoc not terminated');
}

/** Removes the indentation only if every line has it. Otherwise the text is unchanged. */
function dedent(lines: readonly string[], indent: string): readonly string[] {
  const all = lines.every((line) => line === '' || line.startsWith(indent));
  return all ? lines.map((line) => line.slice(Math.min(indent.length, line.length))) : lines;
}
