import type { Fingerprint, Fingerprinter } from '@steppe/client';
import type { AgentConfig } from '@steppe/config';
import { deriveClientKey } from '@steppe/rpc/internal';
import { Secret } from '@steppe/values';
import { reservedName } from '@steppe/values/internal';
import { createHash } from 'node:crypto';
import type { Reloadable } from '../reload/reloader.js';

/**
 * The node attribute that lists the IDs of its client keys, separated by commas. Servers keep a cluster key for as long
 * as a node depends on it.
 */
export const CLIENT_KEYS_ATTRIBUTE = 'unique.steppe.client_keys';

export const clientKeyId = (clientKey: Secret): string =>
  createHash('sha256').update(clientKey.reveal()).digest('hex').slice(0, 12);

/** The keys in `client.key`, which a reload can replace during a rotation. */
export class ClientKeys implements Reloadable {
  readonly name = 'client-keys';
  #config: AgentConfig;
  #report: ((fingerprint: Fingerprint) => void) | undefined;

  readonly fingerprinter: Fingerprinter = {
    name: reservedName('client-keys'),
    fingerprint: async () => this.#fingerprint(),
    follow: async (found) => void (this.#report = found),
  };

  constructor(config: AgentConfig) {
    this.#config = config;
  }

  /** Empty on a server, which has the cluster key. */
  get current(): readonly Secret[] {
    const { server, client } = this.#config;
    const text = server.enabled ? '' : client.key.reveal();
    return text === '' ? [] : text.split(',').map((key) => new Secret(key.trim()));
  }

  async reload(config: AgentConfig): Promise<void> {
    this.#config = config;
    this.#report?.(this.#fingerprint());
  }

  #fingerprint(): Fingerprint {
    const { server, client } = this.#config;
    const hasClusterKey = !server.enabled && client.key.isEmpty && !server.encrypt.isEmpty;
    const ids = (hasClusterKey ? [deriveClientKey(server.encrypt)] : this.current).map(clientKeyId).join(',');
    return ids === ''
      ? { attributes: {}, removed: [CLIENT_KEYS_ATTRIBUTE] }
      : { attributes: { [CLIENT_KEYS_ATTRIBUTE]: ids } };
  }
}
