import { Secret } from '@steppe/values';
import { gossipError } from '../errors.js';
import { KEY_BYTES, noKeyStorage, type KeyStorage } from './key-storage.js';

/** Every key is tried on each packet of a stranger. A rotation needs two. */
const MAX_KEYS = 256;

/**
 * Result of a change: `done` also if there was nothing to change, otherwise the reason, as members report it in replies
 * to key queries.
 */
export type KeyChangeResult =
  | 'done'
  | 'key size must be 16, 24 or 32 bytes'
  | 'requested key is not in the keyring'
  | 'removing the primary key is not allowed';

/** Returns a reason against a change of the ring. Both lists begin with their primary key. */
export type KeyGuard = (before: readonly Secret[], after: readonly Secret[]) => string | undefined;

export interface LocalKeyringDeps {
  readonly guard?: KeyGuard | undefined;
  /** Stores every change before it takes effect. By default, keys are lost when the process ends. */
  readonly store?: KeyStorage;
}

/**
 * The encryption keys of one agent. The primary key, at index 0, encrypts; all keys decrypt. Never empty: an agent
 * without encryption has no keyring.
 */
export class LocalKeyring {
  #keys: readonly Buffer[];
  readonly #store: KeyStorage;
  readonly #guard: KeyGuard | undefined;
  readonly #listeners = new Set<() => void>();

  /**
   * @param keys - raw keys of 16, 24 or 32 bytes, the primary key first; duplicates are dropped. The bytes are copied
   * @throws RangeError for an empty list or an invalid key size
   */
  constructor(keys: readonly Uint8Array[], { store = noKeyStorage, guard }: LocalKeyringDeps = {}) {
    if (keys.length === 0) throw new RangeError('a keyring has at least one key');
    if (!keys.every((key) => KEY_BYTES.has(key.length))) throw new RangeError('key size must be 16, 24 or 32 bytes');
    this.#keys = keys.map((key) => Buffer.from(key)).filter((key, i, all) => all.findIndex(same(key)) === i);
    this.#store = store;
    this.#guard = guard;
  }

  get primary(): Buffer {
    return this.#keys[0] as Buffer;
  }

  /** The keys in ring order, the primary key first. Every change creates a new list. */
  get keys(): readonly Buffer[] {
    return this.#keys;
  }

  /** The keys in base64, as in a keyring file. Anyone who has them can decrypt the pool's traffic. */
  toBase64(): readonly string[] {
    return toBase64(this.#keys);
  }

  /**
   * Adds a key to the end of the ring.
   * @throws RangeError if the ring is full, or any error of the store; nothing has changed then
   */
  install(key: Uint8Array): KeyChangeResult {
    if (!KEY_BYTES.has(key.length)) return 'key size must be 16, 24 or 32 bytes';
    if (this.#keys.some(same(key))) return 'done';
    if (this.#keys.length >= MAX_KEYS)
      throw new RangeError(`the keyring is limited to ${MAX_KEYS} keys: remove unused ones`);
    this.#change([...this.#keys, Buffer.from(key)]);
    return 'done';
  }

  /** Makes an installed key the primary key. @throws as {@link install} */
  use(key: Uint8Array): KeyChangeResult {
    const known = this.#keys.find(same(key));
    if (known === undefined) return 'requested key is not in the keyring';
    if (known !== this.primary) this.#change([known, ...this.#keys.filter((other) => other !== known)]);
    return 'done';
  }

  /** Removes a key. Succeeds if the key is not installed. @throws KEYRING_KEY_NEEDED, and as {@link install} */
  remove(key: Uint8Array): KeyChangeResult {
    if (this.primary.equals(key)) return 'removing the primary key is not allowed';
    const rest = this.#keys.filter((other) => !other.equals(key));
    this.checkChange(rest);
    if (rest.length < this.#keys.length) this.#change(rest);
    return 'done';
  }

  /** Asks the guard whether the ring may become this one. @throws KEYRING_KEY_NEEDED */
  checkChange(keys: readonly Buffer[]): void {
    const reason = this.#guard?.(toSecrets(this.#keys), toSecrets(keys));
    if (reason !== undefined) throw gossipError({ code: 'KEYRING_KEY_NEEDED' }, reason);
  }

  /** Calls `listener` after each change. @returns a function that unsubscribes it */
  onDidChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #change(keys: readonly Buffer[]): void {
    this.#store.save(toBase64(keys));
    this.#keys = keys;
    for (const listener of this.#listeners) listener();
  }
}

function toBase64(keys: readonly Buffer[]): readonly string[] {
  return keys.map((key) => key.toString('base64'));
}

const toSecrets = (keys: readonly Buffer[]): readonly Secret[] => toBase64(keys).map((key) => new Secret(key));

function same(key: Uint8Array): (other: Buffer) => boolean {
  return (other) => other.equals(key);
}
