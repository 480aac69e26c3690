/** A command line up to the cursor. */
export interface TypedLine {
  /** Words after the name of the program, without the word at the cursor. */
  readonly words: readonly string[];
  /** The word at the cursor; empty if the cursor follows a space. */
  readonly word: string;
  /** The word at the cursor as it was typed, with quotes. */
  readonly typed: string;
  /** The quote that is still open at the cursor. */
  readonly quote: Quote;
}

export type Quote = '' | '"' | "'";

/** Splits a command line as shells do, but does not expand anything. `undefined` if the cursor is in the program's name. */
export function typedLine(line: string): TypedLine | undefined {
  const words: string[] = [];
  let word = '';
  let quote: Quote = '';
  /** Where the current word starts; -1 between words. */
  let start = -1;
  for (let at = 0; at < line.length; at += 1) {
    const character = line[at] ?? '';
    if (quote === '' && /\s/.test(character)) {
      if (start !== -1) words.push(word);
      word = '';
      start = -1;
      continue;
    }
    if (start === -1) start = at;
    if (character === quote) quote = '';
    else if (quote === '' && (character === '"' || character === "'")) quote = character;
    else if (character === '\\' && quote !== "'") {
      at += 1;
      const next = line[at] ?? '';
      // Between double quotes, a backslash is literal before other characters.
      word += quote === '"' && !/["$`\\]/.test(next) ? `\\${next}` : next;
    } else word += character;
  }
  if (words.length === 0) return undefined;
  return { words: words.slice(1), word, typed: start === -1 ? '' : line.slice(start), quote };
}
