import type { Matcher, RE2JS } from 're2js' with { 'resolution-mode': 'require' };
import { LRUCache } from '../cache/lru-cache.js';
import { errorMessage } from '../errors/steppe-error.js';
import loadRe2 from './load-re2.cjs';
import { patternSize } from './pattern-size.js';

const MAX_LENGTH = 4096;
/** Maximum number of steps in a pattern. At this size, compiling takes tens of milliseconds and little memory. */
const MAX_SIZE = 10_000;
/** Each pattern can grow to nine megabytes in the worst case. */
const MAX_KEPT = 32;

const REFERENCE = /\$(?:(\$)|\{([\p{L}\p{Nd}_]+)\}|([\p{L}\p{Nd}_]+))/gu;
const NUMBER = /^(?:0|[1-9][0-9]{0,8})$/;

/** The groups that a template can refer to. */
interface Groups {
  /** Number of groups in the pattern, without the match itself. */
  readonly groups: number;
  readonly names: Readonly<Record<string, number>>;
}

/** A pattern from an untrusted source. Safe for any string, because matching takes linear time. */
export interface TextPattern {
  /** Whether the pattern matches anywhere in the string. */
  test(text: string): boolean;
  /** The most steps that matching takes for each character. Default: unknown. */
  readonly size?: number;
}

/** The result of {@link compilePattern}. */
export interface CompiledPattern extends TextPattern {
  /**
   * Replaces all matches like Go's `regexp.ReplaceAllString`: `$1`, `${1}`, `$name` and `${name}` refer to groups, `$0`
   * to the match, and `$$` is a dollar sign. Names are as long as possible: `$1a` is the group `1a`, which usually does
   * not exist.
   */
  replaceAll(text: string, template: string): string;
  /** Finds what Go's `regexp.FindAllStringIndex` finds, from the beginning of the string. */
  matches(text: string): Iterable<PatternMatch>;
}

/** Where a pattern matches a string. */
export interface PatternMatch {
  readonly start: number;
  /** The position after the match. */
  readonly end: number;
}

/** Compiled patterns and error messages by expression. */
const kept = new LRUCache<string, CompiledPattern | string>({ max: MAX_KEPT, memoMethod: compile });

/**
 * Compiles a pattern from a query, a filter or a job. Supports the entire syntax of RE2, up to 4096 characters, unless
 * repetitions make the pattern too large.
 * @returns `undefined` if the pattern is invalid, which the caller must handle
 */
export function compilePattern(expression: string): CompiledPattern | undefined {
  const pattern = patternOrProblem(expression);
  return typeof pattern === 'string' ? undefined : pattern;
}

/**
 * Returns the compiled pattern, or an error message like that of Go: ``error parsing regexp: missing closing ): `(` ``.
 */
export function patternOrProblem(expression: string): CompiledPattern | string {
  if (expression.length > MAX_LENGTH) return `error parsing regexp: more than ${MAX_LENGTH} characters`;
  return kept.memo(expression);
}

function compile(expression: string): CompiledPattern | string {
  const size = patternSize(expression);
  if (size > MAX_SIZE) return `error parsing regexp: expression too large: \`${expression}\``;
  const { RE2JS } = loadRe2();
  try {
    return new Re2Pattern(RE2JS.compile(expression), size);
  } catch (error) {
    const message = errorMessage(error);
    if (message.endsWith('`')) return message;
    // Go quotes the cause of the error. Here, it is the whole expression, or what follows a trailing backslash.
    return `${message}: \`${message.includes('trailing backslash') ? '' : expression}\``;
  }
}

class Re2Pattern implements CompiledPattern {
  readonly size: number;
  readonly #compiled: RE2JS;

  constructor(compiled: RE2JS, size: number) {
    this.size = size;
    this.#compiled = compiled;
  }

  test(text: string): boolean {
    return this.#compiled.test(text);
  }

  replaceAll(text: string, template: string): string {
    const parts = readTemplate(template, { groups: this.#compiled.groupCount(), names: this.#compiled.namedGroups() });
    const expand = (match: Matcher): string =>
      parts.map((part) => (typeof part === 'string' ? part : (match.group(part) ?? ''))).join('');
    let replaced = '';
    let end = 0;
    for (const match of this.#find(text)) {
      replaced += text.slice(end, match.start()) + expand(match);
      end = match.end();
    }
    return replaced + text.slice(end);
  }

  *matches(text: string): Iterable<PatternMatch> {
    for (const match of this.#find(text)) yield { start: match.start(), end: match.end() };
  }

  *#find(text: string): Iterable<Matcher> {
    const match = this.#compiled.matcher(text);
    let end = 0;
    while (match.find()) {
      // As in Go, an empty match directly after another match is ignored.
      if (match.end() > end || match.start() === 0) yield match;
      end = match.end();
    }
  }
}

/**
 * Parses a replacement template of Go's `regexp` into literal strings and group numbers. A dollar sign without a
 * reference is literal, and an unknown group results in an empty string.
 */
function readTemplate(template: string, { groups, names }: Groups): readonly (string | number)[] {
  const parts: (string | number)[] = [];
  let end = 0;
  for (const found of template.matchAll(REFERENCE)) {
    parts.push(template.slice(end, found.index));
    end = found.index + found[0].length;
    const name = found[2] ?? found[3];
    if (name === undefined) parts.push('$');
    else if (!NUMBER.test(name)) parts.push((Object.hasOwn(names, name) ? names[name] : undefined) ?? '');
    else if (Number(name) <= groups) parts.push(Number(name));
  }
  return [...parts, template.slice(end)];
}
