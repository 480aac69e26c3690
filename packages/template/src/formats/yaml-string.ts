import { needsYamlEscapes, quoteYaml } from '@steppe/values';

/** Characters that would end a plain scalar or change its meaning. */
const INDICATOR = /^(?:---|\.\.\.|[#,[\]{}&*!|>'"%@`]|[?:-](?:[ \t]|$))|:(?:[ \t]|$)|[ \t]#|^ | $/;

/**
 * Writes a string on one line: plain if possible, else in single quotes, else in double quotes with escapes.
 * @param isAmbiguous - whether the plain text would be a number, a date or the like, which needs double quotes
 */
export function yamlLine(text: string, isAmbiguous: boolean): string {
  if (isAmbiguous || text.includes('\n') || needsYamlEscapes(text)) return quoteYaml(text);
  return INDICATOR.test(text) ? `'${text.replaceAll("'", "''")}'` : text;
}

/** Lines are folded at the first space after this column. */
const WIDTH = 80;

/** Folds a string that {@link yamlLine} has written. @param column - where it begins */
export function foldYamlLine(line: string, column: number, indent: number): string {
  if (column + line.length <= WIDTH) return line;
  const quote = /^["']/.exec(line)?.[0];
  const parts: string[] = [];
  let end = 0;
  let width = column;
  for (const { 0: blanks, index } of line.matchAll(/ +/g)) {
    const word = line.slice(end, index);
    end = index + blanks.length;
    width += Array.from(word).length;
    const isAtEnd = quote !== undefined && (index === 1 || index === line.length - 2);
    // Only double quotes preserve leading spaces.
    if (width > WIDTH && !isAtEnd && (blanks.length === 1 || quote === '"')) {
      const kept = blanks.length === 1 ? '' : `\\${blanks.slice(1)}`;
      parts.push(word, '\n', ' '.repeat(indent), kept);
      width = indent + kept.length;
    } else {
      parts.push(word, blanks);
      width += blanks.length;
    }
  }
  return parts.join('') + line.slice(end);
}
