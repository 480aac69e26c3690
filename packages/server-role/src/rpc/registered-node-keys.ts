import type { NodeKeys } from '@steppe/rpc';
import type { StateStore } from '@steppe/state';
import { NODE_SECRETS } from '@steppe/state/internal';
import type { ServerStartup } from '../state/server-startup.js';

/** Well below the time limit of a handshake; a rejected node can retry. */
const REGISTRATION_WAIT_MS = 3_000;
const STATE_WAIT_MS = 1_000;

/**
 * Reads the keys of nodes from the state, where the first registration of an id determines its key. A client agent
 * registers and opens its session at the same time, possibly with different servers, so this waits for nodes that are
 * not registered yet.
 */
export class RegisteredNodeKeys implements NodeKeys {
  readonly #state: StateStore;
  readonly #startup: ServerStartup | undefined;

  constructor(state: StateStore, startup?: ServerStartup) {
    this.#startup = startup;
    this.#state = state;
  }

  async keyOf(nodeId: string, signal: AbortSignal): Promise<string | undefined> {
    // The error closes the connection without a refusal, and the node tries another server.
    if (this.#startup?.isStarting === true) await this.#startup.requireState(STATE_WAIT_MS);
    const known = this.#digest(nodeId);
    if (known !== undefined) return known;
    const index = this.#state.snapshot().tableIndex(NODE_SECRETS);
    const target = { table: NODE_SECRETS, key: nodeId };
    await this.#state.waitBeyond(target, index, { timeoutMs: REGISTRATION_WAIT_MS, signal });
    return this.#digest(nodeId);
  }

  #digest(nodeId: string): string | undefined {
    return this.#state.snapshot().get(NODE_SECRETS, nodeId)?.digest;
  }
}
