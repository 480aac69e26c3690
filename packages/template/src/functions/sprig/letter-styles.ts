import { lowerCase, upperCase } from '@steppe/values';

/** `first_name` becomes `FirstName`. */
export const pascalCase = (text: string): string =>
  text.replace(
    /(?<![-_\p{White_Space}])([-_\p{White_Space}]*)([^-_\p{White_Space}]+)/gu,
    (_, gap: string, word: string, at: number) => {
      const [first = '', ...rest] = word;
      // The rest of `NAME` is lowercased, but `firstNAME` keeps its capitals.
      const capitals = /^\p{Lu}/u.test(word) ? (/^\p{Lu}*/u.exec(rest.join(''))?.[0] ?? '') : '';
      const kept = rest.join('').slice(capitals.length);
      return `${at === 0 ? gap : gap.slice(0, -1)}${upperCase(first)}${lowerCase(capitals)}${kept}`;
    },
  );

type Kind = 'gap' | 'sign' | 'capitals' | 'letters' | 'digits' | 'other';

interface Token {
  readonly kind: Kind;
  readonly text: string;
}

const CASELESS = '\\p{Script=Han}\\p{Script=Hiragana}\\p{Script=Katakana}\\p{Script=Hangul}';
const SMALL = `(?![${CASELESS}\\p{Lu}])\\p{L}`;
const WORDS: readonly (readonly [Kind, RegExp])[] = [
  ['gap', /[-_\p{White_Space}]+/uy],
  ['sign', /(?:(?![-_])\p{P})+/uy],
  // `HTTPServer` has the words `HTTP` and `Server`.
  ['capitals', new RegExp(`\\p{Lu}+(?=\\p{Lu}${SMALL})|\\p{Lu}{2,}|\\p{Lu}(?:${SMALL})*`, 'uy')],
  ['letters', new RegExp(`(?:${SMALL})+`, 'uy')],
  ['digits', /\p{N}+/uy],
  ['other', new RegExp(`(?:(?!${SMALL})[^-_\\p{White_Space}\\p{P}\\p{N}\\p{Lu}])+`, 'uy')],
];

function* tokensOf(text: string): Generator<Token> {
  let at = 0;
  while (at < text.length) {
    let found: Token | undefined;
    for (const [kind, pattern] of WORDS) {
      pattern.lastIndex = at;
      const match = pattern.exec(text)?.[0];
      if (match !== undefined) found ??= { kind, text: match };
      if (found !== undefined) break;
    }
    found ??= { kind: 'other', text: text.charAt(at) };
    yield found;
    at += found.text.length;
  }
}

/** Splits a name into lowercase words: `HTTPServer2xx` becomes `http_server_2xx`. */
export function separateWords(text: string, separator: string): string {
  const tokens = [...tokensOf(text)];
  const written: string[] = [];
  const isWord = (token: Token | undefined): boolean =>
    token !== undefined && token.kind !== 'gap' && token.kind !== 'sign';
  const write = ({ kind, text: word }: Token): void => {
    if (kind === 'gap') written.push(word.replace(/[-_\p{White_Space}]/gu, separator));
    else written.push(kind === 'capitals' ? lowerCase(word) : word);
  };
  let n = 0;
  /** Keeps digits together with the lowercase letters after them. */
  const writeNumber = (): void => {
    for (; tokens[n]?.kind === 'digits' || tokens[n]?.kind === 'letters'; n += 1) write(tokens[n] as Token);
    if (isWord(tokens[n])) written.push(separator);
  };
  while (n < tokens.length) {
    const token = tokens[n] as Token;
    if (token.kind === 'digits') {
      writeNumber();
      continue;
    }
    write(token);
    n += 1;
    const next = tokens[n];
    if (!isWord(token) || !isWord(next)) continue;
    if (next?.kind !== 'digits') {
      written.push(separator);
    } else if (tokens[n + 1]?.kind === 'letters') {
      written.push(separator);
      writeNumber();
    } else {
      // Digits at the end of a word belong to it.
      write(next);
      n += 1;
      if (isWord(tokens[n])) written.push(separator);
    }
  }
  return written.join('');
}
