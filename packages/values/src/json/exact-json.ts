/** A number of JSON that JavaScript would round or write differently, such as `9007199254740993` or `1.0`. */
export class NumberLiteral {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Matching whole strings instead would overflow the stack of the regular expression. */
const TOKEN = /\\.|"|-?\d[\d.eE+-]*/g;

/** Like `JSON.parse`, but a number that would change becomes a {@link NumberLiteral}. */
export function parseExactJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  let isInString = false;
  const quoted = text.replace(TOKEN, (token) => {
    if (token === '"') isInString = !isInString;
    return token === '"' || isInString || `${Number(token)}` === token ? token : `"${token}"`;
  });
  return quoted.length === text.length ? value : withLiterals(value, JSON.parse(quoted));
}

/** @param quoted - the same value, with strings in place of the numbers that have changed */
function withLiterals(value: unknown, quoted: unknown): unknown {
  if (typeof value === 'number' && typeof quoted === 'string') return new NumberLiteral(quoted);
  if (typeof value !== 'object' || value === null) return value;
  const others: readonly unknown[] = Object.values(quoted ?? {});
  if (Array.isArray(value)) return value.map((item, n) => withLiterals(item, others[n]));
  return Object.fromEntries(Object.entries(value).map(([key, item], n) => [key, withLiterals(item, others[n])]));
}
