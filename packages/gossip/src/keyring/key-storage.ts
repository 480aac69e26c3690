import { makeDirectoryDurablySync, replaceFileSync } from '@steppe/runtime/internal';
import { decodeAsciiText, errorMessage, isSteppeError } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gossipError } from '../errors.js';

export const KEY_BYTES: ReadonlySet<number> = new Set([16, 24, 32]);

/** Both ways keep encryption on. After a rotation, the configured key may no longer be in use. */
const REMEDY = "copy the file from another server, or set server.encrypt to the pool's current key and delete the file";

/** Persists a keyring across restarts. */
export interface KeyStorage {
  /** The stored keys, the primary key first; `undefined` if nothing is stored. */
  load(): readonly string[] | undefined;
  save(keys: readonly string[]): void;
}

/** Stores nothing: the keys are lost when the process ends. */
export const noKeyStorage: KeyStorage = { load: () => undefined, save: () => undefined };

/** A serf keyring file: a JSON list of base64 keys, readable only by its owner and replaced atomically and durably. */
export class KeyringFile implements KeyStorage {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** @throws KEYRING_FILE_INVALID */
  load(): readonly string[] | undefined {
    let text: string;
    try {
      text = decodeAsciiText(readFileSync(this.#path));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      if (isSteppeError(error, 'ENCODING_INVALID')) throw this.#invalid(`does not hold a list of keys: ${REMEDY}`);
      throw this.#invalid(`cannot be read: ${errorMessage(error)}`, error);
    }
    const keys = parseKeys(text);
    if (keys === undefined) throw this.#invalid(`does not hold a list of keys: ${REMEDY}`);
    return keys;
  }

  save(keys: readonly string[]): void {
    makeDirectoryDurablySync(dirname(this.#path), 0o700);
    replaceFileSync(this.#path, JSON.stringify(keys));
  }

  /** The message never includes the content of the file. */
  #invalid(problem: string, cause?: unknown): Error {
    const detail = { code: 'KEYRING_FILE_INVALID', file: this.#path } as const;
    return gossipError(detail, `keyring file ${this.#path} ${problem}`, cause);
  }
}

const isKey = (key: unknown): key is string =>
  typeof key === 'string' && KEY_BYTES.has(Buffer.from(key, 'base64').length);

function parseKeys(text: string): readonly string[] | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) && value.length > 0 && value.every(isKey) ? value : undefined;
  } catch {
    // The syntax error would quote the file.
    return undefined;
  }
}
