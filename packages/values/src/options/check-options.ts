import { similarWord } from '../text/similar-word.js';

type Kind = 'string' | 'number' | 'boolean' | 'function' | 'object' | 'array';

const kindOf = (value: unknown): string => (Array.isArray(value) ? 'array' : value === null ? 'null' : typeof value);

/**
 * Checks the options of a factory for callers in JavaScript, for whom a misspelt key would silently mean the default.
 * @param kinds - what each option may be, besides `undefined`
 * @throws TypeError that names the callee and the option
 */
export function checkOptions<Options extends object>(
  callee: string,
  options: Options,
  kinds: Readonly<Record<keyof Options, Kind | readonly Kind[]>>,
): void {
  if (kindOf(options) !== 'object') throw new TypeError(`${callee}: the options must be an object`);
  const known = Object.keys(kinds);
  for (const [key, value] of Object.entries(options)) {
    if (!known.includes(key)) {
      const similar = similarWord(key, known);
      const hint = similar === undefined ? `it has ${known.join(', ')}` : `did you mean ${similar}?`;
      throw new TypeError(`${callee}: unknown option ${key}; ${hint}`);
    }
    const allowed: readonly string[] = [kinds[key as keyof Options]].flat();
    if (value === undefined || allowed.includes(kindOf(value))) continue;
    throw new TypeError(`${callee}: ${key} must be of type ${allowed.join(' or ')}, got ${kindOf(value)}`);
  }
}
