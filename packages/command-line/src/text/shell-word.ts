/** Characters without a special meaning in any shell or position. */
const PLAIN = /^[\w%+,./:@-][\w%+,./:=@-]*$/;
/** Characters that a terminal could interpret, or that could disguise the text. */
const INVISIBLE = /[\p{Cc}\p{Cf}\u2028\u2029]/u;
const UNSAFE_IN_ESCAPED_QUOTES = new RegExp(`${INVISIBLE.source}|[\\\\'!]`, 'gu');

/** Quotes a string as one word of a command line, so that it is safe to paste into a terminal. */
export function shellWord(text: string): string {
  if (PLAIN.test(text)) return text;
  if (INVISIBLE.test(text)) return `$'${text.replaceAll(UNSAFE_IN_ESCAPED_QUOTES, inOctal)}'`;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

const inOctal = (character: string): string =>
  Array.from(Buffer.from(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
