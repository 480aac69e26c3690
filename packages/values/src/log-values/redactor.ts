import { types } from 'node:util';
import { FieldRedaction, isObjectLiteral } from './field-redaction.js';
import { KeyRules } from './key-rules.js';
import { readFields, type Fields } from './read-fields.js';
import { isCredentialHeader, isSecretPair, isValueKey, namesSecret, PLACE, type Place } from './secret-keys.js';
import { mayHaveUrl, redactText } from './secret-text.js';
import { isSummarized, summarize } from './summary.js';

/** The budget of the quick check. It allows 1,000 members, and fewer levels of nesting than a log prints. */
const MAX_ORDINARY = 1_000;
const NESTING_COST = 12;

/**
 * Redacts the credentials in logged values before any output sees them. It changes no object, and returns a value
 * without credentials as it is. Never throws.
 */
export class Redactor {
  #rules: KeyRules;
  #isInspected = false;
  #errors = 0;
  #liveValues = 0;

  /**
   * @param paths - further keys and paths to redact
   * @throws a `TypeError` unless `paths` is a list of keys and paths
   */
  constructor(paths: readonly string[] = []) {
    this.#rules = new KeyRules(paths);
  }

  /** Counts the values that contained an error, so that a caller need not search the other values for errors. */
  get errors(): number {
    return this.#errors;
  }

  /** A redactor for `util.inspect`, which also shows the members of errors and of objects with `toJSON`. */
  forInspection(): Redactor {
    const redactor = new Redactor();
    redactor.#rules = this.#rules;
    redactor.#isInspected = true;
    return redactor;
  }

  /** @returns a copy of the fields, for which each getter has run once */
  fields(given: Fields): Fields {
    const kind = kindOf(given);
    if (kind === 'summarized') return this.#each(summarize(given), PLACE.live);
    const fields = readFields(given, kind === 'literal');
    if (kind === 'literal' && this.#isOrdinary(fields)) return fields;
    const keys = Object.keys(fields);
    if (keys.some((key) => this.#rules.of(key).isSummarized?.(fields)))
      return this.#each(summarize(fields), PLACE.live);
    if (keys.some((key) => typeof fields[key] === 'function')) return this.#each(fields, PLACE.live);
    return this.#each(fields, kind === 'instance' ? PLACE.instance : PLACE.plain);
  }

  /** Whether none of the keys says anything about its value. */
  areOrdinary(keys: readonly string[]): boolean {
    return keys.every((key) => this.#rules.of(key).isOrdinary);
  }

  /**
   * Does the work of {@link fields} for the values of an object literal, in place.
   * @param areOrdinary - the result of {@link areOrdinary} for the keys, which the caller can cache
   * @returns false, and leaves the values unchanged, if an object needs the full check of {@link fields}
   */
  redactListed(keys: readonly string[], values: unknown[], areOrdinary: boolean): boolean {
    let at = 0;
    if (areOrdinary) while (at < values.length && this.#isOrdinary(values[at])) at += 1;
    return at === values.length || this.#redactFrom(at, keys, values);
  }

  #redactFrom(first: number, keys: readonly string[], values: unknown[]): boolean {
    const telling: number[] = [];
    for (let at = first; at < values.length; at += 1) {
      const rule = this.#rules.of(keys[at] as string);
      if (rule.isOrdinary && this.#isOrdinary(values[at])) continue;
      if (rule.isSummarized !== undefined || !isScalar(values[at])) return false;
      telling.push(at);
    }
    const read = (key: string): unknown => values[keys.indexOf(key)];
    const paired = keys.some(isValueKey) && isSecretPair(read) ? keys.find(isValueKey) : undefined;
    for (const at of telling)
      values[at] = this.#run(keys[at], values[at], keys[at] === paired ? PLACE.secret : PLACE.plain);
    return true;
  }

  field(key: string, value: unknown): unknown {
    return this.#run(key, value, PLACE.plain);
  }

  /**
   * Redacts a detail that a log extracts from an error. The rules are stricter, because the caller has not chosen to
   * log it.
   */
  detail(key: string, value: unknown): unknown {
    return this.#run(key, value, PLACE.instance);
  }

  /** Redacts a value that has no key. */
  value(value: unknown): unknown {
    return this.#run(undefined, value, PLACE.plain);
  }

  text(text: string): string {
    return redactText(text, PLACE.plain);
  }

  #isOrdinary(value: unknown): boolean {
    if (isScalar(value)) return typeof value !== 'string' || !mayHaveUrl(value);
    try {
      return skipMember(value, this.#rules, MAX_ORDINARY) >= 0;
    } catch {
      return false;
    }
  }

  #each(copy: Record<string, unknown>, place: Place): Fields {
    const liveValues = this.#liveValues;
    const isPair = isSecretPair((key) => copy[key]);
    for (const key in copy) copy[key] = this.#run(key, copy[key], isPair && isValueKey(key) ? PLACE.secret : place);
    if (this.#liveValues === liveValues) return copy;
    // The strings are checked again with stricter rules, because the fields may be the options of a client, with a
    // nested callback.
    for (const key in copy) if (typeof copy[key] === 'string') copy[key] = this.detail(key, copy[key]);
    return copy;
  }

  #run(key: string | undefined, value: unknown, place: Place): unknown {
    // Text needs no walk, unless a path of the option `redact` may lead to it.
    const rule = typeof value === 'string' && place === PLACE.plain ? this.#rules.of(key ?? '') : undefined;
    if (rule?.mayEndPath === false)
      return redactText(value as string, rule.secretFrom === place ? PLACE.secret : place);
    const redaction = new FieldRedaction(this.#rules, this.#isInspected);
    const shown = redaction.run(key, value, place);
    if (redaction.hasError) this.#errors += 1;
    if (!redaction.isLive || place >= PLACE.live) return shown;
    this.#liveValues += 1;
    // The value is redacted again with stricter rules, because the function that was found may come after a password.
    return this.#run(key, value, PLACE.live);
  }
}

const isScalar = (value: unknown): boolean =>
  value === null || (typeof value !== 'object' && typeof value !== 'function' && typeof value !== 'symbol');

/**
 * Recognizes small plain data with nothing to redact, without allocating. Nearly all logged values are of this kind.
 * @returns the remaining budget, which also ends cycles, or a negative number for any other data
 */
function skipOrdinary(value: object, rules: KeyRules, budget: number): number {
  let left = budget - NESTING_COST;
  if (Array.isArray(value)) {
    if (rules.paths.hasOpenEnd || (value.length === 2 && namesSecret(value[0]))) return -1;
    for (let n = 0; n < value.length && left >= 0; n += 1) {
      const item: unknown = value[n];
      left = typeof item === 'string' && n % 2 === 0 && isCredentialHeader(item) ? -1 : skipMember(item, rules, left);
    }
  } else {
    for (const key in value) {
      if (left < 0 || !rules.of(key).isOrdinary) return -1;
      left = skipMember((value as Fields)[key], rules, left);
    }
  }
  return left;
}

function skipMember(value: unknown, rules: KeyRules, budget: number): number {
  if (typeof value === 'string') return mayHaveUrl(value) ? -1 : budget - 1;
  if (typeof value === 'function' || typeof value === 'symbol') return -1;
  if (typeof value !== 'object' || value === null) return budget - 1;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Date.prototype && types.isDate(value)) return budget - 1;
  const isPlain = prototype === Object.prototype || prototype === Array.prototype;
  return isPlain && !('toJSON' in value) ? skipOrdinary(value, rules, budget) : -1;
}

/** Callers in JavaScript may pass anything in place of the fields, such as a request. */
function kindOf(fields: unknown): 'literal' | 'foreign' | 'instance' | 'summarized' {
  try {
    if (Object.getPrototypeOf(fields) === Object.prototype) return 'literal';
    if (typeof fields !== 'object' || isObjectLiteral(fields as object)) return 'foreign';
    return isSummarized(fields as object) ? 'summarized' : 'instance';
  } catch {
    return 'foreign';
  }
}
