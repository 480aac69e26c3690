import { SteppeError, trimSpace } from '@steppe/values';
import type { TemplateErrorDetail } from '../syntax/template-error.js';
import { hasRawBytes } from '../values/bytes.js';

/**
 * Parses the environment variables that a template has rendered, one `KEY=value` per line.
 * @param onLoss - called for each line with a quote inside an unquoted word, where it is rarely meant as syntax
 * @throws TEMPLATE_ENV_INVALID with the line
 */
export function parseEnvFile(text: string, onLoss?: (line: number) => void): Readonly<Record<string, string>> {
  const variables = new Map<string, string>();
  for (const [n, line] of text.split('\n').entries()) {
    const source = trimSpace(line);
    if (source === '' || source.startsWith('#')) continue;
    try {
      const [key, value] = parseLine(source);
      variables.set(key, value);
      if (LOSSY.test(source)) onLoss?.(n + 1);
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      const { message: reason } = error;
      const detail: TemplateErrorDetail = { code: 'TEMPLATE_ENV_INVALID', line: n + 1, reason };
      throw new SteppeError(detail, `error on line ${n + 1}: ${reason}`, { cause: error });
    }
  }
  return Object.fromEntries(variables);
}

const LOSSY = /^[^=]*=(?:(?!\s#)[^"'])*[^\s"']["']/;

class Problem extends Error {}

function parseLine(line: string): readonly [string, string] {
  const sign = line.indexOf('=');
  if (sign === -1) throw new Problem('missing =');
  const key = trimSpace(line.slice(0, sign).replace(/^export (?=\s*\S)/, ''));
  if (key === '') throw new Problem('empty key');
  const [first = ''] = key;
  if (!/[A-Za-z_]/.test(first)) throw new Problem(`key must start with [A-Za-z_] but found '${first}'`);
  const other = /[^\w./]/u.exec(key)?.[0];
  if (other !== undefined) throw new Problem(`key characters must be [A-Za-z0-9/_.] but found '${other}'`);
  return [key, /^\s+#/.test(line.slice(sign + 1)) ? '' : parseValue(trimSpace(line.slice(sign + 1)))];
}

/** An unquoted, double-quoted or single-quoted segment. As in a shell, a comment begins only after white space. */
const PART = /((?:[^"'#]|(?<![ \t])#)+)|"((?:[^"\\]|\\.)*)"|'([^']*)'/suy;

function parseValue(source: string): string {
  const parts: string[] = [];
  let at = 0;
  while (at < source.length && !/^[ \t]#/.test(source.slice(at - 1, at + 1))) {
    PART.lastIndex = at;
    const match = PART.exec(source);
    if (match === null) throw unmatched(source.slice(at));
    const [all, bare, double, single = ''] = match;
    at += all.length;
    const control = /[^\x20-\u{10ffff}]/u.exec(all)?.[0];
    if (control !== undefined) throw invalidCharacter(control);
    // Whitespace before a comment is not part of the value.
    if (bare !== undefined) parts.push(source[at] === '#' ? bare.trimEnd() : bare);
    else parts.push(double === undefined ? single : unescape(double));
  }
  const value = parts.join('');
  if (value.includes('\0')) throw invalidCharacter('\0');
  if (hasRawBytes(value)) throw new Problem('the value is not valid UTF-8');
  return value;
}

const invalidCharacter = (character: string): Problem =>
  new Problem(`0x${character.charCodeAt(0).toString(16).padStart(2, '0')} is an invalid value character`);

const unmatched = (rest: string): Problem =>
  new Problem(
    /(?<!\\)(?:\\\\)*\\$/.test(rest) && rest.startsWith('"')
      ? 'incomplete escape sequence'
      : `unmatched ${rest.charAt(0)}`,
  );

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
};
const ESCAPE = /\\(?:u(.{0,4})|(.))/gsu;

function unescape(text: string): string {
  const result = text.replace(ESCAPE, (_, hex: string | undefined, character: string) => {
    if (hex !== undefined) return unitOf(hex);
    if (character > '\x7f') throw new Problem('multibyte characters disallowed in escape sequences');
    const replacement = Object.hasOwn(ESCAPES, character) ? ESCAPES[character] : undefined;
    if (replacement === undefined) throw new Problem(`invalid escape sequence: "${character}"`);
    return replacement;
  });
  if (hasRawBytes(result) && !hasRawBytes(text)) throw new Problem('incomplete Unicode surrogate pair');
  return result;
}

function unitOf(hex: string): string {
  const other = /[^\da-fA-F]/u.exec(hex)?.[0];
  if (other !== undefined) throw new Problem(`invalid hex character: "${other}"`);
  if (hex.length < 4) throw new Problem('incomplete hex sequence');
  return String.fromCharCode(Number.parseInt(hex, 16));
}
