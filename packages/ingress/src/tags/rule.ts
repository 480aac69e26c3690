// Parses the rules of routers, which are expressions in Go's syntax. Anything that could hide a parenthesis from this
// parser, such as a comment, makes a rule malformed.
import { MAX_REGEXP_SIZE, measureRegexp, sizeCostOf } from './regexp-size.js';

const TOKEN = /\s*(`[^`]*`|"(?:[^"\\\n]|\\.)*"|[A-Za-z]+|&&|\|\||[!(),])/gy;
const MAX_DEPTH = 100;
const MAX_LENGTH = 65_536;
/** The cost of a matcher without its arguments, in the unit of `Load.cost`. */
const MATCHER_COST = 20;
const HOST_MATCHER = /^Host(?:Header|SNI)?$/;
const PLAIN_HOST = /^[\w-]+(?:\.[\w-]+)*\.?$/;

const TCP_MATCHERS = ['ALPN', 'ClientIP', 'HostSNI', 'HostSNIRegexp'];
const COMMON_MATCHERS = ['ClientIP', 'Host', 'HostRegexp', 'Method', 'Path', 'PathPrefix', 'Query'];
const HTTP_MATCHERS = {
  v2: [...COMMON_MATCHERS, 'Headers', 'HeadersRegexp', 'HostHeader'],
  v3: [...COMMON_MATCHERS, 'Header', 'HeaderRegexp', 'PathRegexp', 'QueryRegexp'],
};

export type Protocol = 'http' | 'tcp';
export type RuleSyntax = 'v2' | 'v3';

/** The only hosts that a rule can match, or `any` if it is not confined to a list. */
export type Hosts = readonly string[] | 'any';

export interface Matcher {
  readonly name: string;
  readonly values: readonly string[];
}

export interface Rule {
  readonly hosts: Hosts;
  /** The matchers, operators and parentheses, in order. It is empty if the rule is only a list of hosts. */
  readonly parts: readonly (Matcher | string)[];
  /** The work that the parts cause at each reload of Traefik, in the unit of `Load.cost`. */
  readonly cost: number;
}

interface RuleOptions {
  readonly protocol: Protocol;
  readonly syntax: RuleSyntax;
  readonly isUntrusted: boolean;
}

/** A rule with a `problem` has no parts. It keeps its hosts, unless it is malformed. */
type ParsedRule = Rule & { readonly problem?: string };

export function parseRule(text: string, options: RuleOptions): ParsedRule {
  const { syntax, isUntrusted } = options;
  const parser = new RuleParser(text, options);
  const found = parser.parse();
  if (found === undefined) return { hosts: 'any', parts: [], cost: 0, problem: 'its rule is malformed' };
  const { parts } = parser;
  const hosts = found === 'any' ? found : [...new Set(found)];
  const onlyHosts: Rule = { hosts, parts: [], cost: 0 };
  if (hosts !== 'any' && !parts.includes('&&')) return onlyHosts;
  if (isUntrusted && text.length > MAX_LENGTH)
    return { ...onlyHosts, problem: `its rule has more than ${MAX_LENGTH} characters` };
  const sizes = parts.flatMap((part) =>
    typeof part === 'string' ? [] : part.values.map((value) => argumentSize(part.name, value, syntax)),
  );
  if (isUntrusted && sizes.some((size) => size > MAX_REGEXP_SIZE))
    return { ...onlyHosts, problem: 'its rule has a regular expression that is too large or not supported' };
  const factor = sizeCostOf(text);
  const cost = sizes.reduce((sum, size) => sum + MATCHER_COST + Math.min(size, MAX_REGEXP_SIZE) * factor, 0);
  return { hosts, parts, cost };
}

/** A recursive descent parser. Each production returns the hosts to which its expression is confined. */
class RuleParser {
  readonly parts: (Matcher | string)[] = [];
  readonly #options: RuleOptions;
  /** The remaining tokens. The next one is at the end. */
  readonly #tokens: string[];
  #isValid: boolean;

  constructor(text: string, options: RuleOptions) {
    const matches = [...text.matchAll(TOKEN)];
    this.#options = options;
    this.#tokens = matches.map(([, token = '']) => token).toReversed();
    this.#isValid = matches.reduce((length, [match]) => length + match.length, 0) === text.trimEnd().length;
  }

  /** @returns `undefined` if the rule is malformed */
  parse(): Hosts | undefined {
    const hosts = this.#disjunction(0);
    return this.#isValid && this.#tokens.length === 0 ? hosts : undefined;
  }

  #disjunction(depth: number): Hosts {
    const operands = [this.#conjunction(depth)];
    while (this.#takeOperator('||')) operands.push(this.#conjunction(depth));
    return operands.includes('any') ? 'any' : operands.flat();
  }

  #conjunction(depth: number): Hosts {
    const operands = [this.#term(depth + 1)];
    while (this.#takeOperator('&&')) operands.push(this.#term(depth + 1));
    return operands.find((each) => each !== 'any') ?? 'any';
  }

  #term(depth: number): Hosts {
    if (depth >= MAX_DEPTH) return this.#matcher();
    if (this.#takeOperator('!')) {
      this.#term(depth + 1);
      return 'any';
    }
    if (!this.#takeOperator('(')) return this.#matcher();
    const hosts = this.#disjunction(depth);
    this.#require(this.#takeOperator(')'));
    return hosts;
  }

  #matcher(): Hosts {
    const { protocol, syntax } = this.#options;
    const given = this.#tokens.pop()?.toLowerCase();
    const known = protocol === 'tcp' ? TCP_MATCHERS : HTTP_MATCHERS[syntax];
    const name = known.find((each) => each.toLowerCase() === given) ?? '';
    const values = this.#arguments();
    this.#require(name !== '' && !values.includes('') && (syntax === 'v2' || hasV3Arguments({ name, values })));
    this.parts.push({ name, values });
    const namesHosts = HOST_MATCHER.test(name) && values.every((each) => PLAIN_HOST.test(each));
    return namesHosts ? values.map((each) => each.toLowerCase().replace(/\.$/, '')) : 'any';
  }

  #arguments(): readonly string[] {
    const values: string[] = [];
    this.#require(this.#take('('));
    do values.push(unquote(this.#tokens.pop() ?? ''));
    while (this.#take(','));
    this.#require(this.#take(')'));
    return values;
  }

  #take(token: string): boolean {
    const isNext = this.#tokens.at(-1) === token;
    if (isNext) this.#tokens.pop();
    return isNext;
  }

  #takeOperator(token: string): boolean {
    const isTaken = this.#take(token);
    if (isTaken) this.parts.push(token);
    return isTaken;
  }

  #require(condition: boolean): void {
    this.#isValid &&= condition;
  }
}

/** The value of a Go string literal. It is empty if the token is not a valid string. */
function unquote(token: string): string {
  if (token.startsWith('`')) return token.slice(1, -1).replaceAll('\r', '');
  try {
    const value: unknown = JSON.parse(token.replaceAll(/\\(?:[01][0-7]{2}|.)/g, toJsonEscape));
    return typeof value === 'string' ? value : '';
  } catch {
    return '';
  }
}

/** Translates Go's hexadecimal and octal escapes, which JSON lacks. */
function toJsonEscape(escape: string): string {
  if (escape.length === 2) return escape === '\\x' ? '\\u00' : escape;
  return `\\u${Number.parseInt(escape.slice(1), 8).toString(16).padStart(4, '0')}`;
}

function hasV3Arguments({ name, values }: Matcher): boolean {
  if (name.startsWith('Query')) return values.length <= 2;
  if (name === 'Path' || name === 'PathPrefix') return values.length === 1 && values.join().startsWith('/');
  return values.length === (name.startsWith('Header') ? 2 : 1);
}

/** The size of the regular expression that an argument of a matcher becomes. */
function argumentSize(matcher: string, value: string, syntax: RuleSyntax): number {
  if (HOST_MATCHER.test(matcher)) return value.length;
  if (syntax === 'v2' && matcher !== 'HeadersRegexp') return templateSize(value);
  return matcher.endsWith('Regexp') ? measureRegexp(value).size : 0;
}

/**
 * The size of an argument in the syntax v2, which embeds regular expressions as `{name:pattern}`. A capturing group in one
 * counts as infinite, because it makes Traefik panic and stop reading changes.
 */
function templateSize(template: string): number {
  let size = template.length;
  let depth = 0;
  let start = 0;
  for (const { 0: brace, index } of template.matchAll(/[{}]/g)) {
    depth += brace === '{' ? 1 : -1;
    if (depth < 0) return Infinity;
    if (brace === '{' && depth === 1) start = index + 1;
    if (depth === 0) {
      const [variable = '', ...pattern] = template.slice(start, index).split(':');
      const shape = measureRegexp(pattern.join(':'));
      size += shape.hasCaptures || !/^[\w -]*$/.test(variable) ? Infinity : shape.size;
    }
  }
  return depth === 0 ? size : Infinity;
}
