import { KeyPaths } from './key-paths.js';
import { isValueKey, PLACE, secretFrom, type Place } from './secret-keys.js';
import { IDENTIFYING_KEYS } from './summary.js';

/** What a key says about its value. */
export interface KeyRule {
  readonly secretFrom: Place;
  readonly mayEndPath: boolean;
  readonly holdsHeaders: boolean;
  /** Whether an object with this key is summarized. */
  readonly isSummarized: ((holder: object) => boolean) | undefined;
  /** Whether the key needs no special handling in plain data. */
  readonly isOrdinary: boolean;
}

/** Keys may be arbitrary data, so the cache is cleared once its keys have this many characters in total. */
const MAX_SIZE = 50_000;

/** Caches the rule of each key, because a log call has the same keys every time. */
export class KeyRules {
  readonly paths: KeyPaths;
  readonly #rules = new Map<string, KeyRule>();
  #size = 0;

  constructor(paths: readonly string[]) {
    this.paths = new KeyPaths(paths);
  }

  of(key: string): KeyRule {
    return this.#rules.get(key) ?? this.#add(key);
  }

  #add(key: string): KeyRule {
    // Adapters flatten errors into keys such as `error.headers`.
    const name = key.slice(key.lastIndexOf('.') + 1);
    const rule = {
      secretFrom: secretFrom(name),
      mayEndPath: this.paths.mayEndAt(key),
      holdsHeaders: /^(?:raw|request|response)?_?headers$/i.test(name),
      isSummarized: IDENTIFYING_KEYS.get(key),
      isOrdinary: false,
    };
    // A header can also be a pair of `name` and `value`.
    const isSpecial = isValueKey(key) || rule.mayEndPath || rule.holdsHeaders || rule.isSummarized !== undefined;
    rule.isOrdinary = !isSpecial && rule.secretFrom > PLACE.plain;
    if (this.#size > MAX_SIZE) {
      this.#rules.clear();
      this.#size = 0;
    }
    this.#size += key.length;
    this.#rules.set(key, rule);
    return rule;
  }
}
