import { errorMessage } from '@steppe/domain';
import type { Logger, Metrics } from '@steppe/runtime';
import { CLIENT_METRICS } from '../metrics.js';
import { reachableServers } from './reachable-servers.js';
import type { HostResolver } from './server-address.js';
import { resolveServerAddress } from './server-address.js';
import type { ServerLink } from './server-link.js';
import type { ServerList } from './server-list.js';

export interface ServerDiscoveryOptions {
  /** Returns the configured servers. */
  readonly seeds: () => readonly string[];
}

export interface ServerDiscoveryDeps {
  readonly servers: ServerList;
  readonly link: ServerLink;
  readonly resolve: HostResolver;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Fills the server list: from the configuration, from an operator, and from heartbeat replies. */
export class ServerDiscovery {
  readonly #options: ServerDiscoveryOptions;
  readonly #deps: ServerDiscoveryDeps;

  constructor(options: ServerDiscoveryOptions, deps: ServerDiscoveryDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Uses the configured servers, without pinging them, while no others are known. */
  async seed(): Promise<void> {
    const { logger, resolve, servers } = this.#deps;
    if (servers.size > 0) return;
    const seeds = await Promise.all(
      this.#options.seeds().map(async (address) => {
        try {
          return [await resolveServerAddress(address, resolve)];
        } catch (error) {
          logger.warn('ignoring unusable server address', { address, error: errorMessage(error) });
          return [];
        }
      }),
    );
    // Servers may have been set while the names were being resolved.
    if (servers.size === 0) this.replace(seeds.flat());
  }

  /** Uses those of the addresses that answer a ping. @returns whether the list changed */
  async replaceWithReachable(
    addresses: readonly string[],
    options: { readonly signal: AbortSignal },
  ): Promise<boolean> {
    return this.replace(await reachableServers(addresses, this.#deps, options));
  }

  /** @returns whether the list changed */
  replace(addresses: readonly string[]): boolean {
    const { logger, metrics, servers } = this.#deps;
    if (!servers.replace(addresses)) return false;
    metrics.setGauge(CLIENT_METRICS.knownServers, servers.size);
    logger.info('server list changed', { servers: servers.all().join(',') });
    return true;
  }
}
