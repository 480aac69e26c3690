import type { Secret } from '@steppe/values';
import type { Logger } from '@steppe/runtime';
import { bytesOf, type KeyQueries, type PoolKeyReply } from '../serf/key-queries.js';
import type { KeyOperations, KeyringReply } from './key-operations.js';
import type { LocalKeyring } from './local-keyring.js';

export interface CheckedKeyOperationsDeps {
  readonly queries: KeyQueries;
  /** Its guard is asked first, so that a refused change leaves all members as they are. */
  readonly keyring?: LocalKeyring | undefined;
  readonly logger: Logger;
}

/** Key operations that fail unless every member succeeds. */
export class CheckedKeyOperations implements KeyOperations {
  readonly #deps: CheckedKeyOperationsDeps;

  constructor(deps: CheckedKeyOperationsDeps) {
    this.#deps = deps;
  }

  async list(): Promise<KeyringReply> {
    return this.#checkReply('list', await this.#deps.queries.list());
  }

  async install(key: Secret): Promise<KeyringReply> {
    return this.#checkReply('install', await this.#deps.queries.install(key));
  }

  async use(key: Secret): Promise<KeyringReply> {
    const { keyring } = this.#deps;
    keyring?.checkChange([bytesOf(key), ...keyring.keys.filter((each) => !each.equals(bytesOf(key)))]);
    return this.#checkReply('use', await this.#deps.queries.use(key));
  }

  async remove(key: Secret): Promise<KeyringReply> {
    const { keyring } = this.#deps;
    keyring?.checkChange(keyring.keys.filter((each) => each === keyring.primary || !each.equals(bytesOf(key))));
    return this.#checkReply('remove', await this.#deps.queries.remove(key));
  }

  async rotate(key: Secret): Promise<KeyringReply> {
    this.#deps.keyring?.checkChange([bytesOf(key)]);
    await this.#deps.queries.rotate(key);
    return this.list();
  }

  /** Nomad does not tell the caller why a member failed. Steppe at least logs the reason. */
  #checkReply(operation: string, reply: PoolKeyReply): KeyringReply {
    const { failure, keys, primaryKeys, messages, numNodes } = reply;
    if (failure === undefined) return { keys, primaryKeys, messages, numNodes };
    for (const [member, message] of messages) {
      this.#deps.logger.warn('key operation failed on a member', { operation, member, message });
    }
    throw failure;
  }
}
