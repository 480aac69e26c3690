import { sleep, type Clock, type Logger, type Random } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ServerLink } from './server-link.js';
import type { ServerList } from './server-list.js';

export interface ServerRebalancerDeps {
  readonly servers: ServerList;
  readonly link: Pick<ServerLink, 'ping'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const MIN_INTERVAL_MS = 60_000;
/** Limits the interval whatever node count a server reports, because a timer must support twice this delay. */
const MAX_INTERVAL_MS = 24 * 3_600_000;
/** Maximum average number of nodes that switch to one server per second. */
const NODES_PER_SERVER_AND_SECOND = 64;

/** Periodically tries to return to the preferred server, so that one that has failed gets its clients back. */
export class ServerRebalancer {
  readonly #deps: ServerRebalancerDeps;
  #nodeCount = 0;

  constructor(deps: ServerRebalancerDeps) {
    this.#deps = deps;
  }

  /** Updates the number of nodes in the region. The more nodes, the longer the interval. */
  observe({ nodeCount }: { readonly nodeCount: number }): void {
    this.#nodeCount = nodeCount;
  }

  /** Runs until the signal aborts; never rejects. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    try {
      for (;;) {
        await sleep(this.#deps.clock, this.#nextIntervalMs(), { signal });
        await this.#deps.servers.rebalance((server) => this.#isReachable(server, signal));
      }
    } catch (error) {
      // Only an abort is expected to end the loop.
      if (!signal.aborted)
        this.#deps.logger.error('server rebalancing stopped unexpectedly', { error: errorMessage(error) });
    }
  }

  #nextIntervalMs(): number {
    const { servers, random } = this.#deps;
    const perRegion = (this.#nodeCount * 1_000) / (NODES_PER_SERVER_AND_SECOND * Math.max(1, servers.size));
    const interval = Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, perRegion));
    return interval + random.next() * interval;
  }

  async #isReachable(server: string, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#deps.link.ping(server, { signal });
      return true;
    } catch (error) {
      signal.throwIfAborted();
      this.#deps.logger.debug('server did not respond to ping', { server, error: errorMessage(error) });
      return false;
    }
  }
}
