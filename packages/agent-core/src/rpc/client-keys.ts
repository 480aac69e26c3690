import type { AgentConfig } from '@steppe/config';
import { Secret } from '@steppe/values';
import type { Reloadable } from '../reload/reloader.js';

/** The keys in `client.key`, which a reload can replace during a rotation. */
export class ClientKeys implements Reloadable {
  readonly name = 'client-keys';
  #current: readonly Secret[];

  constructor(config: AgentConfig) {
    this.#current = keysOf(config);
  }

  /** Empty on a server, which has the cluster key. */
  get current(): readonly Secret[] {
    return this.#current;
  }

  async reload(config: AgentConfig): Promise<void> {
    this.#current = keysOf(config);
  }
}

function keysOf({ server, client }: AgentConfig): readonly Secret[] {
  const text = server.enabled ? '' : client.key.reveal();
  return text === '' ? [] : text.split(',').map((key) => new Secret(key.trim()));
}
