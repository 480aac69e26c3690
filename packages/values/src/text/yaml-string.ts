/** Characters that are escaped in quoted strings, except the newline. */
const ESCAPED = /[^\P{Cc}\n]|[\u2028\u2029\ufeff\ufffe\uffff\u{10000}-\u{10ffff}]/u;
/** Trailing whitespace, which a block scalar does not preserve reliably. */
const BLANK_AT_END = / (?:\n|$)/;

const SHORT_ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '\0': '0',
  '\x07': 'a',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\v': 'v',
  '\f': 'f',
  '\r': 'r',
  '\x1b': 'e',
  '\x85': 'N',
  '\u2028': 'L',
  '\u2029': 'P',
};
const BETWEEN_QUOTES = new RegExp(`["\\\\\n]|${ESCAPED.source}`, 'gu');

/** Whether a line has characters that YAML only allows as escapes. */
export const needsYamlEscapes = (line: string): boolean => ESCAPED.test(line);

/** Writes a double-quoted string that YAML 1.1 and 1.2 read alike. */
export const quoteYaml = (text: string): string =>
  `"${text.replace(BETWEEN_QUOTES, (character) => `\\${SHORT_ESCAPES[character] ?? numericEscape(character)}`)}"`;

function numericEscape(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  const [sign, digits] = code <= 0xff ? ['x', 2] : code <= 0xffff ? ['u', 4] : ['U', 8];
  return `${sign}${code.toString(16).toUpperCase().padStart(digits, '0')}`;
}

/**
 * Writes a multi-line string as a literal block scalar (`|`), without the final newline.
 * @returns `undefined` if it is a single line, or if a block would change it
 */
export function yamlBlock(text: string, indent: string): string | undefined {
  if (!text.includes('\n') || ESCAPED.test(text) || BLANK_AT_END.test(text)) return undefined;
  // The header has an indentation indicator if needed, and a chomping indicator.
  const indentation = /^[ \n]/.test(text) ? '2' : '';
  const end = /(^|\n)\n$/.test(text) ? '+' : text.endsWith('\n') ? '' : '-';
  return `|${indentation}${end}\n${text.replace(/\n$/, '').replace(/^(?=.)/gm, indent)}`;
}
