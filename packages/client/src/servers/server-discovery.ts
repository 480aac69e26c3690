import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { abortable, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { CLIENT_METRICS } from '../metrics.js';
import { findReachableServers } from './reachable-servers.js';
import type { RememberedServers } from './remembered-servers.js';
import { resolveServerAddress, type HostResolver } from './server-address.js';
import type { ServerFinder } from './server-finder.js';
import type { ServerLink } from './server-link.js';
import type { ServerList } from './server-list.js';
import { ServerRoutes, type OuterServers } from './server-routes.js';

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
const ASK_AGAIN_MS = 60_000;
/** How long the first configured server that is known waits for the names of the others. */
const SEED_PATIENCE_MS = 2_000;
const MAX_UNUSABLE = 1_000;

/** Fills the server list: from the configuration, from an operator, from heartbeat replies, from the last run, and from finders. */
export class ServerDiscovery {
  readonly #options: ServerDiscoveryOptions;
  readonly #deps: ServerDiscoveryDeps;
  readonly #routes: ServerRoutes;
  /** Counts the lists that the servers have sent. */
  #adoptions = 0;
  /** The servers that have failed since one last worked. */
  readonly #failed = new Set<string>();
  /** The addresses that have been logged as unusable since they last resolved. */
  readonly #unusable = new LRUCache<string, true>({ maxSize: MAX_UNUSABLE, sizeCalculation: () => 1 });
  /** The server that has answered last. */
  #working = '';
  /** The advertised addresses, while none of them has answered. */
  #unreachable: { readonly key: string; readonly askAgainMs: number } | undefined;
  /** On the monotonic clock. */
  #nextSearchMs = Number.NEGATIVE_INFINITY;

  constructor(options: ServerDiscoveryOptions, deps: ServerDiscoveryDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#routes = new ServerRoutes(deps);
  }

  get remembered(): RememberedServers {
    return this.#deps.remembered;
  }

  /** Uses the configured servers, without pinging them, while no others are known. Without any, asks the finders. */
  async seed(lifetime?: Lifetime): Promise<void> {
    const { finders = [], servers } = this.#deps;
    if (servers.size > 0) return;
    const seeds = await abortable(this.#resolveSeeds(), lifetime?.signal);
    // Servers may have been set while the names were being resolved.
    if (servers.size === 0) this.replace(seeds);
    if (servers.size === 0 && finders.length > 0 && lifetime !== undefined) await this.search(lifetime);
  }

  /** Uses those of the addresses that answer a ping. @returns whether the list changed */
  async replaceWithReachable(addresses: readonly string[], lifetime: Lifetime): Promise<boolean> {
    return this.replace(await findReachableServers(addresses, this.#deps, lifetime));
  }

  /**
   * Takes the addresses that the servers advertise, but moves to one only once it has answered. Until then the node keeps
   * the address that works, which may be that of a NAT gateway or a load balancer. Never rejects.
   */
  async adopt(servers: readonly string[], lifetime: Lifetime, outerServers?: OuterServers): Promise<void> {
    const { link, remembered } = this.#deps;
    this.#adoptions += 1;
    // A search tries both addresses, so it also finds the servers after a network has failed.
    remembered.remember([...servers, ...servers.flatMap((server) => outerServers?.[server] ?? [])]);
    if (outerServers === undefined) return this.#moveTo(servers, lifetime);
    const adoption = this.#adoptions;
    const answers = (server: string): Promise<boolean> =>
      link.ping(server, lifetime).then(
        () => true,
        () => false,
      );
    const chosen = await this.#routes.choose({ servers, outerServers, working: this.#working }, answers);
    if (adoption === this.#adoptions && !lifetime.signal.aborted) await this.#moveTo(chosen, lifetime);
  }

  async #moveTo(advertised: readonly string[], lifetime: Lifetime): Promise<void> {
    const { clock, link, logger, servers } = this.#deps;
    const ping = (server: string): Promise<string> => link.ping(server, lifetime).then(() => server);
    const rebalance = (): Promise<void> => servers.rebalance((server) => ping(server).then(Boolean, () => false));
    if (advertised.includes(this.#working)) {
      this.#unreachable = undefined;
      if (this.replace(advertised, this.#working)) await rebalance();
      return;
    }
    const [key, known, before] = [advertised.toSorted().join(','), servers.all(), this.#unreachable];
    if (before?.key === key && clock.monotonic() < before.askAgainMs) return;
    const unreachable = { key, askAgainMs: clock.monotonic() + ASK_AGAIN_MS };
    this.#unreachable = unreachable;
    const found = await Promise.any(advertised.map(ping)).catch(() => undefined);
    if (this.#unreachable !== unreachable || lifetime.signal.aborted) return;
    if (found !== undefined) {
      this.#unreachable = undefined;
      // An operator or a search may have changed the list meanwhile. The next heartbeat then asks again.
      if (known.every((server) => servers.all().includes(server)) && this.replace(advertised, found)) await rebalance();
    } else if (before?.key !== key) {
      logger.warn('no server answers at its advertised address; keeping the address that works', {
        advertised: key,
        address: this.#working,
        advice:
          'behind a load balancer this is expected; behind NAT set advertise.outer of the servers; otherwise correct their advertise.rpc',
      });
    }
  }

  /** Turns away from the server that has just answered, for another region. @returns whether a search has found another */
  avoidCurrent(lifetime: Lifetime): Promise<boolean> {
    this.#failed.add(this.#working);
    this.#deps.servers.failed(this.#working);
    return this.search(lifetime);
  }

  /** @returns whether the list changed */
  replace(addresses: readonly string[], working?: string): boolean {
    this.#failed.clear();
    if (!this.#deps.servers.replace(addresses, working)) return false;
    this.#reportChange();
    return true;
  }

  /** Records the outcome of a registration or heartbeat. */
  observe(server: string, { isWorking }: { readonly isWorking: boolean }): void {
    if (!isWorking) return void this.#failed.add(server);
    this.#failed.clear();
    this.#working = server;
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
    const asked = new Set(servers.all());
    const ask = async (address: string): Promise<string> => {
      const server = await abortable(this.#resolve(address), lifetime.signal);
      if (server === undefined || asked.has(server)) throw new Error('no other server');
      asked.add(server);
      await link.ping(server, lifetime);
      return server;
    };
    return Promise.any(addresses.map(ask));
  }

  /** Leaves out the names that hang. A search tries them again. */
  async #resolveSeeds(): Promise<readonly string[]> {
    const found: (string | undefined)[] = [];
    const pending = new Set(this.#options.seeds());
    const lookups = [...pending].map(async (address, at) => {
      found[at] = await this.#resolve(address);
      pending.delete(address);
      if (found[at] === undefined) throw new Error('unusable');
    });
    const settled = Promise.allSettled(lookups);
    await Promise.any(lookups)
      .then(() => raceDeadline({ clock: this.#deps.clock, timeoutMs: SEED_PATIENCE_MS }, () => settled))
      .catch(() => undefined);
    for (const address of pending)
      this.#deps.logger.warn('going on without a server whose name is slow to resolve', { address });
    return found.flatMap((server) => server ?? []);
  }

  async #resolve(address: string): Promise<string | undefined> {
    const { logger, resolve } = this.#deps;
    try {
      const server = await resolveServerAddress(address, resolve);
      this.#unusable.delete(address);
      return server;
    } catch (error) {
      const level = this.#unusable.has(address) ? 'debug' : 'warn';
      this.#unusable.set(address, true);
      logger[level]('ignoring unusable server address', { address, error: errorMessage(error) });
      return undefined;
    }
  }

  #reportChange(): void {
    const { logger, metrics, servers } = this.#deps;
    metrics.setGauge(CLIENT_METRICS.knownServers, servers.size);
    logger.info('server list changed', { servers: servers.all().join(',') });
  }
}
