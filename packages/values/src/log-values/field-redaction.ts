import { errorMessage } from '../errors/steppe-error.js';
import { REDACTED } from '../secret/secret.js';
import { inspect, types } from 'node:util';
import type { KeyRules } from './key-rules.js';
import { isError, peekMember, readMember, UNREADABLE } from './read-fields.js';
import {
  isCredentialHeader,
  isOrdinaryKey,
  isSecretNumber,
  isSecretPair,
  isValueKey,
  namesSecret,
  PLACE,
  type Place,
} from './secret-keys.js';
import { redactText } from './secret-text.js';
import { isRequestOptions, isSummarized, summarize } from './summary.js';
import { TOO_DEEP, TOO_LARGE, ValueWalk } from './value-walk.js';

type Key = string | number;

/** Only `util.inspect` shows the entries of these classes. */
const LISTS_OF_PAIRS = new Set(['[object Headers]', '[object URLSearchParams]', '[object FormData]']);
/** The most that any log shows with `util.inspect`. */
const INSPECTED = { depth: 12, items: 100 };
/** In the options of a request, any header or part of the body can be a credential, whatever its name. */
const CONTENT_KEYS = new Set(['headers', 'body', 'data', 'json', 'form']);

/** One pass over the value of one field. It copies only the objects that contain something to redact. */
export class FieldRedaction {
  /** Whether the value has a function, a cycle, or something to summarize. */
  isLive = false;
  hasError = false;
  readonly #rules: KeyRules;
  readonly #isInspected: boolean;
  readonly #walk = new ValueWalk();
  readonly #path: Key[] = [];
  #hasHidden = false;

  constructor(rules: KeyRules, isInspected: boolean) {
    this.#rules = rules;
    this.#isInspected = isInspected;
  }

  /** @returns the value itself if nothing in it is redacted */
  run(key: string | undefined, value: unknown, place: Place): unknown {
    const shown = key === undefined ? this.#value(value, place) : this.#member(key, value, place);
    if (typeof value === 'object' && this.#walk.isTooLarge) return TOO_LARGE;
    return this.#hasHidden ? shown : value;
  }

  #member(key: string, value: unknown, outer: Place): unknown {
    const rule = this.#rules.of(key);
    if (rule.mayEndPath && value !== undefined && this.#rules.paths.matches(this.#path, key))
      return this.#hide(REDACTED);
    let place = rule.holdsHeaders && outer === PLACE.plain ? PLACE.instance : outer;
    if (rule.secretFrom <= outer && !isOrdinaryKey(key, value)) {
      if (isSecretNumber(key, value)) return this.#hide(REDACTED);
      place = PLACE.secret;
    }
    return this.#below(key, value, place);
  }

  #below(key: Key, value: unknown, place: Place): unknown {
    if (typeof value !== 'object') return this.#value(value, place);
    this.#path.push(key);
    const shown = this.#value(value, place);
    this.#path.pop();
    return shown;
  }

  #value(value: unknown, place: Place): unknown {
    if (typeof value === 'string') {
      if (this.#walk.depth > 0 && !this.#walk.count(0, value.length)) return TOO_LARGE;
      const shown = redactText(value, place);
      return shown === value ? value : this.#hide(shown);
    }
    if (typeof value === 'function' || typeof value === 'symbol') this.isLive = true;
    if (typeof value !== 'object' || value === null) return value;
    if (this.#isInspected && this.#walk.depth > INSPECTED.depth) return value;
    const refusal = this.#walk.enter(value);
    if (refusal !== undefined) {
      this.isLive = true;
      // The value is replaced: a copy must not refer back to the original, and what is nested too deeply has not been
      // checked.
      return refusal === TOO_DEEP ? this.#hide(refusal) : refusal;
    }
    try {
      return this.#object(value, place);
    } catch {
      this.isLive = true;
      return UNREADABLE;
    } finally {
      this.#walk.leave();
    }
  }

  #object(value: object, outer: Place): unknown {
    const isLiteral = isObjectLiteral(value);
    if (isLiteral && !('toJSON' in value) && !this.#isInspected) return this.#members(value, outer);
    if (isError(value)) return this.#error(value as Error, outer);
    if (ArrayBuffer.isView(value)) return outer === PLACE.secret ? this.#hide(REDACTED) : value;
    if (types.isDate(value)) return value;
    const isCollection = Array.isArray(value) || types.isMap(value) || types.isSet(value);
    if (!isLiteral && !isCollection && isSummarized(value)) return this.#summary(value);
    const place = isLiteral || isCollection || outer > PLACE.plain ? outer : PLACE.instance;
    const tag = this.#isInspected ? Object.prototype.toString.call(value) : '';
    const hasPairs = types.isMap(value) || LISTS_OF_PAIRS.has(tag);
    // A class with a custom `inspect` decides what it shows, and a plain copy of it could show more.
    if (this.#isInspected && inspect.custom in value && !hasPairs && tag !== '[object URL]') return value;
    if ((!this.#isInspected || tag === '[object URL]') && 'toJSON' in value && typeof value.toJSON === 'function') {
      const json: unknown = value.toJSON();
      const shown = json === value ? json : this.#value(json, place);
      if (shown !== json) return shown;
      if (json !== value && !Array.isArray(value)) return value;
    }
    if (Array.isArray(value)) return this.#items(value, place);
    if (types.isSet(value)) return this.#converted(value, this.#list(value), place, (items) => new Set(items));
    if (hasPairs) {
      const pairs = this.#list(value as Map<unknown, unknown>).map(([key, member]) => [String(key), member] as const);
      return this.#converted(value, Object.fromEntries(pairs), place, (members) => new Map(Object.entries(members)));
    }
    return this.#members(value, place);
  }

  #list<Item>(all: Iterable<Item>): Item[] {
    const items: Item[] = [];
    for (const item of all) if (items.push(item) > INSPECTED.items && this.#isInspected) break;
    return items;
  }

  #converted<Form extends object>(value: object, form: Form, place: Place, restore: (form: Form) => object): object {
    const shown = Array.isArray(form) ? this.#items(form, place) : this.#members(form, place);
    return shown === form ? value : restore(shown as Form);
  }

  #members(value: object, place: Place): object {
    const hasContent = place === PLACE.live && isRequestOptions(value);
    const keys = Object.keys(value);
    if (!this.#walk.count(keys.length)) return value;
    let copy: object | undefined;
    for (const key of keys) {
      const member = this.#isInspected ? peekMember(value, key) : readMember(value, key);
      if (member === UNREADABLE) this.isLive = true;
      const rule = this.#rules.of(key);
      if (rule.isSummarized?.(value) === true) return this.#summary(value);
      const isSecret = isValueKey(key)
        ? isSecretPair((name) => peekMember(value, name))
        : hasContent && CONTENT_KEYS.has(key);
      const shown =
        rule.isOrdinary && place === PLACE.plain
          ? this.#below(key, member, place)
          : this.#member(key, member, isSecret ? PLACE.secret : place);
      if (Object.is(shown, member)) continue;
      copy ??= this.#isInspected
        ? lookalikeOf(value)
        : Object.fromEntries(keys.map((each) => [each, readMember(value, each)]));
      Reflect.defineProperty(copy, key, { value: shown });
    }
    return copy ?? value;
  }

  #items(items: readonly unknown[], place: Place): readonly unknown[] {
    const length = this.#isInspected ? Math.min(items.length, INSPECTED.items) : items.length;
    if (!this.#walk.count(length)) return items;
    const { paths } = this.#rules;
    // A list of raw headers alternates between names and values. In plain data, a list of words, such as the allowed
    // headers, must not be taken for one.
    const isEntry = length === 2 && typeof this.#path.at(-1) === 'number';
    let isPairs: boolean | undefined = place > PLACE.plain || isEntry || undefined;
    const hasPairs = (): boolean => (isPairs ??= length % 2 === 0 && !items.every(isWord));
    let copy: unknown[] | undefined;
    for (let n = 0; n < length; n += 1) {
      const item = readMember(items, n);
      const isHidden =
        (n % 2 === 1 &&
          (typeof item === 'string' || isList(item)) &&
          (isEntry ? namesSecret : namesCredential)(readMember(items, n - 1)) &&
          hasPairs()) ||
        (paths.hasOpenEnd && paths.matches(this.#path, n));
      const shown = isHidden ? this.#hide(REDACTED) : this.#below(n, item, place);
      if (!Object.is(shown, item))
        (copy ??= Array.from({ length: items.length }, (_, at) => readMember(items, at)))[n] = shown;
    }
    return copy ?? items;
  }

  /**
   * Redacts the message of an error. Its other members matter only to `util.inspect`, or if the error has to be copied.
   */
  #error(error: Error, outer: Place): unknown {
    this.hasError = true;
    const text = errorMessage(error);
    const message = this.#value(text, PLACE.plain) as string;
    const isSame = message === text;
    if (isSame && !this.#isInspected) return error;
    const names = [...Object.keys(error), ...['cause', 'errors'].filter((name) => Object.hasOwn(error, name))];
    const members = Object.fromEntries(names.map((name) => [name, readMember(error, name)]));
    const shown = this.#members(members, outer === PLACE.plain ? PLACE.instance : outer);
    if (isSame && shown === members) return error;
    return Object.assign(new Error(message), shown, { stack: this.#value(error.stack, PLACE.plain) });
  }

  #summary(value: object): object {
    this.isLive = true;
    return this.#hide(this.#members(summarize(value), PLACE.live));
  }

  #hide<Shown>(shown: Shown): Shown {
    this.#hasHidden = true;
    return shown;
  }
}

/**
 * Whether an object is plain. This includes objects without a prototype, objects of other realms, and `process.env`,
 * which has its own prototype.
 */
export function isObjectLiteral(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** A copy that `util.inspect` shows with the same class and getters, and `%s` with the same text. */
function lookalikeOf(value: object): object {
  const copy = Object.create(Reflect.getPrototypeOf(value)) as object;
  for (const [key, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(value)))
    Reflect.defineProperty(copy, key, { ...descriptor, configurable: true });
  const toString = peekMember(value, 'toString');
  if (typeof toString === 'function' && toString !== Object.prototype.toString)
    Reflect.defineProperty(copy, 'toString', { value: toString.bind(value) });
  return copy;
}

function isList(value: unknown): boolean {
  try {
    return Array.isArray(value);
  } catch {
    // Inspecting a revoked proxy throws.
    return false;
  }
}

const namesCredential = (name: unknown): boolean => typeof name === 'string' && isCredentialHeader(name);

const isWord = (item: unknown): boolean => typeof item === 'string' && /^[a-z_-]*$/i.test(item);
