import { compareBytes } from '@steppe/values';
import { escapeJson } from './json-string.js';

/** The texts that precede the value of a key in a JSON object. */
interface Prefixes {
  readonly key: string;
  /** `{"key":` and `,"key":`. */
  readonly first: string;
  readonly plain: string;
  /** With the opening quote of a string, with the closing quote of the string before, and with both. */
  readonly opening: string;
  readonly closing: string;
  readonly both: string;
}

export interface Member {
  readonly position: number;
  readonly prefixes: Prefixes;
}

/** Keys may be data, so the caches start over once they have about this many bytes. */
const MAX_SIZE = 4_000_000;
const [ENTRY_SIZE, MEMBER_SIZE] = [300, 60];

const knownPrefixes = new Map<string, Prefixes>();
const branches: KeyList[] = [];
let cachedSize = 0;

/** A sequence of keys. A log call has the same keys every time, so each sequence exists once, with what is derived from it. */
export class KeyList {
  /** The number of characters in all keys. */
  readonly characters: number;
  /** The last redactor that has examined these keys, and whether none of them says anything about its value. */
  examinedBy: object | undefined = undefined;
  isOrdinary = false;
  readonly #parent: KeyList | undefined;
  readonly #key: string | undefined;
  #next: Map<string | undefined, KeyList> | undefined = undefined;
  /** The last step from here, which spares most lookups. */
  #last: KeyList | undefined = undefined;
  #keys: readonly string[] | undefined = undefined;
  #members: readonly Member[] | undefined = undefined;

  constructor(parent?: KeyList, key?: string) {
    this.#parent = parent;
    this.#key = key;
    this.characters = (parent?.characters ?? 0) + (key?.length ?? 0);
  }

  /** @param key - `undefined` separates the keys of a logger from those of a call */
  with(key: string | undefined): KeyList {
    const last = this.#last;
    if (last !== undefined && last.#key === key) return last;
    return (this.#last = this.#next?.get(key) ?? this.#add(key));
  }

  /** The keys after the separator. */
  get keys(): readonly string[] {
    return (this.#keys ??= this.#collect(false));
  }

  /** The members for all keys, also those before the separator. */
  get members(): readonly Member[] {
    return (this.#members ??= membersOf(this.#collect(true)));
  }

  #add(key: string | undefined): KeyList {
    this.#count(ENTRY_SIZE + 2 * (key?.length ?? 0));
    if (this.#next === undefined) branches.push(this);
    const next = new KeyList(this, key);
    (this.#next ??= new Map()).set(key, next);
    return next;
  }

  #collect(isWhole: boolean): readonly string[] {
    const keys: string[] = [];
    // oxlint-disable-next-line typescript/no-this-alias -- a recursion could exhaust the stack
    for (let list: KeyList = this; list.#parent !== undefined; list = list.#parent) {
      if (list.#key !== undefined) keys.push(list.#key);
      else if (!isWhole) break;
    }
    this.#count(keys.length * MEMBER_SIZE);
    return keys.toReversed();
  }

  /** A logger keeps its list, so it is not enough to forget the root. */
  #count(size: number): void {
    if ((cachedSize += size) <= MAX_SIZE) return;
    for (const list of branches.splice(0)) list.#next = list.#last = undefined;
    knownPrefixes.clear();
    cachedSize = 0;
  }
}

export const NO_KEYS: KeyList = new KeyList();

export const listOf = (keys: readonly string[]): KeyList => keys.reduce((list, key) => list.with(key), NO_KEYS);

/** Sorts keys by their bytes. A repeated key has its last position. @param prefixesFor - default: cached */
export function membersOf(keys: readonly string[], prefixesFor = cachedPrefixes): readonly Member[] {
  const keyAt = (position: number | undefined): string => keys[position as number] as string;
  return keys
    .map((_, position) => position)
    .sort((a, b) => compareBytes(keyAt(a), keyAt(b)))
    .filter((position, n, sorted) => n === keys.length - 1 || keyAt(position) !== keyAt(sorted[n + 1]))
    .map((position) => ({ position, prefixes: prefixesFor(keyAt(position)) }));
}

export function prefixesOf(key: string): Prefixes {
  // Slices of one string, because a concatenation would be copied piece by piece into every line.
  const both = `","${escapeJson(key)}":"`;
  return {
    key,
    first: `{${both.slice(2, -1)}`,
    plain: both.slice(1, -1),
    opening: both.slice(1),
    closing: both.slice(0, -1),
    both,
  };
}

function cachedPrefixes(key: string): Prefixes {
  let prefixes = knownPrefixes.get(key);
  if (prefixes === undefined) knownPrefixes.set(key, (prefixes = prefixesOf(key)));
  return prefixes;
}
