import type { StateStore } from '@steppe/state';
import { MACHINES } from '@steppe/state/internal';

/**
 * The servers that `steppe machine remove` could not stop. The state is passed in after construction, because it
 * depends on gossip, which needs this list.
 */
export class RemovedServers {
  #state: Pick<StateStore, 'snapshot'> | undefined;

  follow(state: Pick<StateStore, 'snapshot'>): void {
    this.#state = state;
  }

  has(serverId: string): boolean {
    return this.#state?.snapshot().get(MACHINES, serverId)?.isRemoved === true;
  }
}
