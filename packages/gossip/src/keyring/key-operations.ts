import type { Secret } from '@steppe/values';

/** The pool's response to a key operation. */
export interface KeyringReply {
  /** Only for a list operation: each key in base64, with the number of members that have it. */
  readonly keys: ReadonlyMap<string, number>;
  /** Only for a list operation: each primary key in base64, with the number of members that use it. */
  readonly primaryKeys: ReadonlyMap<string, number>;
  /** Messages of individual members, by member name. */
  readonly messages: ReadonlyMap<string, string>;
  /** Number of live members at the start. */
  readonly numNodes: number;
}

/**
 * Operations on the encryption keys of the whole pool. Keys are base64 of 16, 24 or 32 bytes. Every operation rejects with
 * KEYRING_OPERATION_FAILED if any member reports a failure, as all of them do while encryption is off. Operations that
 * take a key reject with KEYRING_KEY_INVALID if it is not base64.
 */
export interface KeyOperations {
  list(): Promise<KeyringReply>;
  /** Installs a key, so that messages encrypted with it can be read. */
  install(key: Secret): Promise<KeyringReply>;
  /** Makes an installed key the one that encrypts. */
  use(key: Secret): Promise<KeyringReply>;
  /** Removes a key that is not the primary key. */
  remove(key: Secret): Promise<KeyringReply>;
  /**
   * Rotates the pool to a new key in phases, without cutting any member off: installs the key, verifies that every
   * member has it, makes it primary, verifies that too, and removes all other keys. Rejects with KEY_ROTATION_STOPPED,
   * naming the members that lack the key, before any of them could be cut off. The rotation can then be repeated with
   * the same key. @returns the final list of keys
   */
  rotate(key: Secret): Promise<KeyringReply>;
}
