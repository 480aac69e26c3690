import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { CLIENT_METRICS } from '../metrics.js';
import { findReachableServers } from './reachable-servers.js';
import type { RememberedServers } from './remembered-servers.js';
import { resolveServerAddress, type HostResolver } from './server-address.js';
import type { ServerFinder } from './server-finder.js';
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
  readonly remembered: RememberedServers;
  /** Default: none. */
  readonly finders?: readonly ServerFinder[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Lifetime {
  readonly signal: AbortSignal;
}

/** Minimum time between two searches for other servers. */
const SEARCH_INTERVAL_MS = 5_000;
const MAX_UNUSABLE = 1_000;

/** Fills the server list: from the configuration, from an operator, from heartbeat replies, from the last run, and from finders. */
export class ServerDiscovery {
  readonly #options: ServerDiscoveryOptions;
  readonly #deps: ServerDiscoveryDeps;
  /** The servers that have failed since one last worked. */
  readonly #failed = new Set<string>();
  /** The addresses that have been logged as unusable since they last resolved. */
  readonly #unusable = new LRUCache<string, true>({ maxSize: MAX_UNUSABLE, sizeCalculation: () => 1 });
  /** On the monotonic clock. */
  #nextSearchMs = Number.NEGATIVE_INFINITY;

  constructor(options: ServerDiscoveryOptions, deps: ServerDiscoveryDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  get remembered(): RememberedServers {
    return this.#deps.remembered;
  }

  /** Uses the configured servers, without pinging them, while no others are known. Without any, asks the finders. */
  async seed(lifetime?: Lifetime): Promise<void> {
    const { finders = [], servers } = this.#deps;
    if (servers.size > 0) return;
    const seeds = await this.#resolve(this.#options.seeds());
    // Servers may have been set while the names were being resolved.
    if (servers.size === 0) this.replace(seeds);
    if (servers.size === 0 && finders.length > 0 && lifetime !== undefined) await this.search(lifetime);
  }

  /** Uses those of the addresses that answer a ping. @returns whether the list changed */
  async replaceWithReachable(addresses: readonly string[], lifetime: Lifetime): Promise<boolean> {
    return this.replace(await findReachableServers(addresses, this.#deps, lifetime));
  }

  /** @returns whether the list changed */
  replace(addresses: readonly string[]): boolean {
    this.#failed.clear();
    if (!this.#deps.servers.replace(addresses)) return false;
    this.#reportChange();
    return true;
  }

  /** Records the outcome of a registration or heartbeat. */
  observe(server: string, { isWorking }: { readonly isWorking: boolean }): void {
    if (isWorking) this.#failed.clear();
    else this.#failed.add(server);
  }

  /**
   * If all known servers have failed, adds a configured, remembered or found one that answers a ping. The known ones stay,
   * because they may return. Never rejects.
   * @returns whether the list changed
   */
  async search(lifetime: Lifetime): Promise<boolean> {
    const { clock, logger, servers } = this.#deps;
    if (!this.#haveAllFailed() || clock.monotonic() < this.#nextSearchMs) return false;
    this.#nextSearchMs = Number.POSITIVE_INFINITY;
    try {
      const found = await this.#findOtherServer(lifetime);
      // A server may have recovered meanwhile, or an operator may have set others.
      if (!this.#haveAllFailed()) return false;
      servers.prepend([found]);
      this.#reportChange();
      return true;
    } catch (error) {
      // Pings that fail are the usual case, and `Promise.any` names no cause for them.
      if (!(error instanceof AggregateError))
        logger.debug('failed to search for servers', { error: errorMessage(error) });
      return false;
    } finally {
      this.#nextSearchMs = clock.monotonic() + SEARCH_INTERVAL_MS;
    }
  }

  #haveAllFailed(): boolean {
    return this.#deps.servers.all().every((server) => this.#failed.has(server));
  }

  /** @returns the first one to answer, which tells the rest; waiting for all would take as long as a timeout */
  async #findOtherServer(lifetime: Lifetime): Promise<string> {
    const { finders = [], remembered } = this.#deps;
    const known = [...this.#options.seeds(), ...(await remembered.list())];
    return Promise.any([this.#findFirstToAnswer(known, lifetime), ...finders.map((each) => this.#ask(each, lifetime))]);
  }

  async #ask(finder: ServerFinder, lifetime: Lifetime): Promise<string> {
    for await (const addresses of finder.find(lifetime)) {
      const found = await this.#findFirstToAnswer(addresses, lifetime).catch(() => undefined);
      if (found !== undefined) return found;
    }
    throw new Error('no server answered');
  }

  /** Pings the addresses that are not in the list. Rejects if none answers. */
  async #findFirstToAnswer(addresses: readonly string[], lifetime: Lifetime): Promise<string> {
    const { link, servers } = this.#deps;
    const others = [...new Set(await this.#resolve(addresses))].filter((server) => !servers.all().includes(server));
    lifetime.signal.throwIfAborted();
    return Promise.any(others.map((server) => link.ping(server, lifetime).then(() => server)));
  }

  async #resolve(addresses: readonly string[]): Promise<readonly string[]> {
    const { logger, resolve } = this.#deps;
    const resolved = await Promise.all(
      addresses.map(async (address) => {
        try {
          const server = await resolveServerAddress(address, resolve);
          this.#unusable.delete(address);
          return [server];
        } catch (error) {
          const level = this.#unusable.has(address) ? 'debug' : 'warn';
          this.#unusable.set(address, true);
          logger[level]('ignoring unusable server address', { address, error: errorMessage(error) });
          return [];
        }
      }),
    );
    return resolved.flat();
  }

  #reportChange(): void {
    const { logger, metrics, servers } = this.#deps;
    metrics.setGauge(CLIENT_METRICS.knownServers, servers.size);
    logger.info('server list changed', { servers: servers.all().join(',') });
  }
}
