import { decodeAsciiText } from '@steppe/values';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gossipError } from '../errors.js';

/** Persists a keyring across restarts. */
export interface KeyStorage {
  /** The stored keys, the primary key first; `undefined` if nothing is stored. */
  load(): readonly string[] | undefined;
  save(keys: readonly string[]): void;
}

/** Stores nothing: the keys are lost when the process ends. */
export const noKeyStorage: KeyStorage = { load: () => undefined, save: () => undefined };

/** A serf keyring file: a JSON list of base64 keys, readable only by its owner and replaced atomically. */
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
      throw this.#invalid(error);
    }
    const keys = parseKeys(text);
    if (keys === undefined) throw this.#invalid(undefined);
    return keys;
  }

  save(keys: readonly string[]): void {
    const next = `${this.#path}.new`;
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
    writeFileSync(next, JSON.stringify(keys), { mode: 0o600 });
    renameSync(next, this.#path);
  }

  /** The message never includes the content of the file. */
  #invalid(cause: unknown): Error {
    const detail = { code: 'KEYRING_FILE_INVALID', file: this.#path } as const;
    return gossipError(detail, `keyring file ${this.#path} does not hold a list of keys`, cause);
  }
}

function parseKeys(text: string): readonly string[] | undefined {
  try {
    const value = JSON.parse(text) as unknown;
    const isList =
      Array.isArray(value) && value.length > 0 && value.every((key) => typeof key === 'string' && key !== '');
    return isList ? (value as readonly string[]) : undefined;
  } catch {
    // The syntax error would quote the file.
    return undefined;
  }
}
