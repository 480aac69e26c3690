// Traefik's rules are expressions of Go. Whatever could hide a parenthesis from this parser, such as a comment, is refused.
import { MAX_REGEXP_SIZE, measureRegexp, sizeCostOf } from './regexp-size.js';

const TOKEN = /\s*(`[^`]*`|"(?:[^"\\\n]|\\.)*"|[A-Za-z]+|&&|\|\||[!(),])/gy;
const MAX_DEPTH = 100;
const MAX_LENGTH = 65_536;
const MATCHER_COST = 20;
const HOST_MATCHER = /^Host(?:Header|SNI)?$/;

export type Protocol = 'http' | 'tcp';
export type RuleSyntax = 'v2' | 'v3';

/** The hosts to which a rule is confined, or `any`. */
type Hosts = readonly string[] | 'any';

export interface Matcher {
  readonly name: string;
  readonly values: readonly string[];
}

export interface Rule {
  readonly hosts: Hosts;
  /** Its matchers, operators and parentheses. Empty if the hosts say it all. */
  readonly parts: readonly (Matcher | string)[];
  /** What Traefik spends on the parts at each reload. */
  readonly cost: number;
}

const TCP_MATCHERS = ['ALPN', 'ClientIP', 'HostSNI', 'HostSNIRegexp'];
const COMMON_MATCHERS = ['ClientIP', 'Host', 'HostRegexp', 'Method', 'Path', 'PathPrefix', 'Query'];
const HTTP_MATCHERS = {
  v2: [...COMMON_MATCHERS, 'Headers', 'HeadersRegexp', 'HostHeader'],
  v3: [...COMMON_MATCHERS, 'Header', 'HeaderRegexp', 'PathRegexp', 'QueryRegexp'],
};

interface RuleOptions {
  readonly protocol: Protocol;
  readonly syntax: RuleSyntax;
  readonly isUntrusted: boolean;
}

/** With a problem, the rule has only the hosts, which are `any` if it is malformed. */
export function parseRule(text: string, options: RuleOptions): Rule & { readonly problem?: string } {
  const { protocol, syntax, isUntrusted } = options;
  const matches = [...text.matchAll(TOKEN)];
  const tokens = matches.map(([, token = '']) => token).toReversed();
  const parts: (Matcher | string)[] = [];
  const sizes: number[] = [];
  let isValid = matches.reduce((length, [each]) => length + each.length, 0) === text.trimEnd().length;
  const take = (token: string): boolean => tokens.at(-1) === token && tokens.pop() !== undefined;
  const keep = (token: string): boolean => take(token) && parts.push(token) > 0;
  const check = (holds: boolean): void => void (isValid &&= holds);
  const listOf = <T>(hasMore: () => boolean, read: () => T): readonly T[] => {
    const all = [read()];
    while (hasMore()) all.push(read());
    return all;
  };
  const conjunction = (depth: number): Hosts =>
    listOf(
      () => keep('&&'),
      () => term(depth + 1),
    ).find((each) => each !== 'any') ?? 'any';
  const alternatives = (depth: number): Hosts => {
    const all = listOf(
      () => keep('||'),
      () => conjunction(depth),
    );
    return all.includes('any') ? 'any' : all.flat();
  };
  const term = (depth: number): Hosts => {
    if (depth < MAX_DEPTH && keep('!')) {
      term(depth + 1);
      return 'any';
    }
    if (depth >= MAX_DEPTH || !keep('(')) return matcher();
    const hosts = alternatives(depth);
    check(keep(')'));
    return hosts;
  };
  const matcher = (): Hosts => {
    const given = tokens.pop()?.toLowerCase();
    const known = protocol === 'tcp' ? TCP_MATCHERS : HTTP_MATCHERS[syntax];
    const name = known.find((each) => each.toLowerCase() === given) ?? '';
    check(take('('));
    const values = listOf(
      () => take(','),
      () => unquote(tokens.pop() ?? ''),
    );
    check(take(')') && name !== '' && !values.includes('') && (syntax === 'v2' || fitsV3({ name, values })));
    parts.push({ name, values });
    for (const value of values) sizes.push(sizeOf(name, value, syntax));
    return HOST_MATCHER.test(name) && values.every((each) => /^[\w-]+(?:\.[\w-]+)*\.?$/.test(each))
      ? values.map((each) => each.toLowerCase().replace(/\.$/, ''))
      : 'any';
  };
  const found = alternatives(0);
  if (!isValid || tokens.length > 0) return { hosts: 'any', parts: [], cost: 0, problem: 'its rule is malformed' };
  const hosts = found === 'any' ? found : [...new Set(found)];
  if (hosts !== 'any' && !parts.includes('&&')) return { hosts, parts: [], cost: 0 };
  const refuse = (problem: string): ReturnType<typeof parseRule> => ({ hosts, parts: [], cost: 0, problem });
  if (isUntrusted && text.length > MAX_LENGTH) return refuse(`its rule has more than ${MAX_LENGTH} characters`);
  if (isUntrusted && sizes.some((size) => size > MAX_REGEXP_SIZE))
    return refuse('its rule has a regular expression that is too large or not supported');
  const factor = sizeCostOf(text);
  const cost = sizes.reduce((sum, size) => sum + MATCHER_COST + Math.min(size, MAX_REGEXP_SIZE) * factor, 0);
  return { hosts, parts, cost };
}

/** Empty if it is no string. */
function unquote(token: string): string {
  if (token.startsWith('`')) return token.slice(1, -1).replaceAll('\r', '');
  try {
    const value: unknown = JSON.parse(token.replaceAll(/\\(?:[01][0-7]{2}|.)/g, escapeInJson));
    return typeof value === 'string' ? value : '';
  } catch {
    return '';
  }
}

function escapeInJson(escape: string): string {
  if (escape.length === 2) return escape === '\\x' ? '\\u00' : escape;
  return `\\u${Number.parseInt(escape.slice(1), 8).toString(16).padStart(4, '0')}`;
}

function fitsV3({ name, values }: Matcher): boolean {
  if (name.startsWith('Query')) return values.length <= 2;
  if (name === 'Path' || name === 'PathPrefix') return values.length === 1 && values.join().startsWith('/');
  return values.length === (name.startsWith('Header') ? 2 : 1);
}

function sizeOf(name: string, value: string, syntax: RuleSyntax): number {
  if (HOST_MATCHER.test(name)) return value.length;
  if (syntax === 'v3' || name === 'HeadersRegexp') return name.endsWith('Regexp') ? measureRegexp(value).size : 0;
  // The older syntax has expressions in braces. One that captures makes Traefik panic, and stop reading any change.
  let [size, depth, start] = [value.length, 0, 0];
  for (const { 0: brace, index } of value.matchAll(/[{}]/g)) {
    if (brace === '{' && depth++ === 0) start = index + 1;
    if (brace === '}' && --depth === 0) {
      const [variable = '', ...pattern] = value.slice(start, index).split(':');
      const shape = measureRegexp(pattern.join(':'));
      size += shape.hasCaptures || !/^[\w -]*$/.test(variable) ? Infinity : shape.size;
    }
    if (depth < 0) break;
  }
  return depth === 0 ? size : Infinity;
}
