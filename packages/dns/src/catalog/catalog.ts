import { isIngress } from '@steppe/domain/internal';
import type { Clock, Logger, Metrics, Random, Timer } from '@steppe/runtime';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { DNS_METRICS } from '../metrics.js';
import { byLowerCase, type Names } from './names.js';
import { AccessDenied, type Instance, type Service, type ServiceSource } from './service-source.js';
import { Watch } from './watch.js';

const MAX_WATCHED = 512;
/** A service that nobody asks for is no longer watched after this time. */
const IDLE_MS = 3_600_000;
const SWEEP_MS = 60_000;
/** Services that nobody has asked for are read slowly, and more so the more of them change. */
const MIRROR_PAUSE = { baseMs: 1_000, perServiceMs: 200, maxMs: 60_000 };
/** Reads that fail for less time are no fault, because servers restart. */
const OUTAGE_MS = 60_000;
const DENIED =
  'DNS may not read services: add its dns.namespaces to dns.node_namespaces of all servers, or correct its dns.token';

export interface CatalogDeps {
  readonly source: ServiceSource;
  /** Whether a name without a namespace can resolve in any namespace. By default, it belongs to the first one. */
  readonly shareShortNames?: boolean;
  /** Whether the agent already reports that it reaches no server. */
  readonly isDisconnected?: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Receives the services that a catalog reads. */
export interface CatalogMirror {
  /** @param names - `undefined` if the agent may not read the namespace */
  setNames(namespace: string, names: readonly string[] | undefined): void;
  setService(namespace: string, service: Service): void;
}

interface Entry {
  readonly watch: Watch<readonly Instance[]>;
  usedMs: number;
}

/**
 * The healthy instances of services, in memory. The names of all services are always watched, so an unknown name costs
 * the servers nothing. The instances of a service are watched from its first lookup on, so that a change costs only the
 * agents that use the service.
 */
export class Catalog {
  readonly #deps: CatalogDeps;
  readonly #namespaces: readonly (readonly [namespace: string, names: Watch<Names>])[];
  readonly #entries = new LRUCache<string, Entry>({ max: MAX_WATCHED, dispose: ({ watch }) => watch.stop() });
  readonly #sweep: Timer;
  readonly #limitedLogger: Logger;
  #mirror: CatalogMirror | undefined;
  #changes: readonly Watch<unknown>[] | undefined;
  #isStopped = false;

  /** Starts watching. @param namespaces - in the order in which they are searched */
  constructor(namespaces: readonly string[], deps: CatalogDeps) {
    this.#deps = deps;
    this.#limitedLogger = rateLimitedLogger(deps.logger, deps.clock);
    this.#namespaces = [...new Set(namespaces)].map((namespace) => [namespace, this.#watchNames(namespace)]);
    this.#sweep = deps.clock.setTicker(SWEEP_MS, () => this.#dropIdle());
  }

  /**
   * The instances in the first namespace that has the service, with tags and datacenters in lower case.
   * @param name - in lower case, as is `only`, the one namespace to search
   * @returns `undefined` if the agent does not know
   */
  async lookup(name: string, only?: string): Promise<readonly Instance[] | undefined> {
    if (only !== undefined && isIngress(only, name))
      return this.#isStopped ? undefined : this.#collectInstances([this.#ensureWatch(only, name)]);
    for (const [namespace, names] of this.#namespaces) {
      if (only !== undefined && namespace.toLowerCase() !== only) continue;
      if (names.value === undefined) await names.ready;
      // A later namespace must not answer for a service that this one may have.
      if (names.value === undefined || this.#isStopped) return undefined;
      const spellings = names.value.get(name);
      if (spellings !== undefined)
        return this.#collectInstances(spellings.map((each) => this.#ensureWatch(namespace, each)));
      if (this.#deps.shareShortNames === true) continue;
      if (only === undefined) this.#explainUnshared(name);
      break;
    }
    return [];
  }

  /** From now on, keeps a mirror supplied with all services. It replaces an earlier one. */
  mirrorTo(mirror: CatalogMirror): void {
    if (this.#isStopped) return;
    this.#mirror = mirror;
    for (const [namespace, { value }] of this.#namespaces) {
      if (value !== undefined) mirror.setNames(namespace, [...value.values()].flat());
    }
    for (const watch of this.#changes ?? []) watch.refresh();
    this.#changes ??= this.#namespaces.map(([namespace]) => this.#watchChanges(namespace));
  }

  /** Restarts all reads. */
  refresh(): void {
    for (const watch of this.#watches()) watch.refresh();
  }

  stop(): void {
    this.#isStopped = true;
    this.#sweep.cancel();
    for (const watch of this.#watches()) watch.stop();
  }

  #watches(): readonly Watch<unknown>[] {
    return [
      ...this.#namespaces.map(([, names]) => names),
      ...Array.from(this.#entries.values(), ({ watch }) => watch),
      ...(this.#changes ?? []),
    ];
  }

  async #collectInstances(watches: readonly Watch<readonly Instance[]>[]): Promise<readonly Instance[] | undefined> {
    let found: readonly Instance[] = [];
    for (const watch of watches) {
      if (watch.value === undefined) await watch.ready;
      if (watch.value === undefined) return undefined;
      if (watch.isStale) this.#deps.metrics.incrCounter(DNS_METRICS.stale);
      found = found.length === 0 ? watch.value : [...found, ...watch.value];
    }
    return found;
  }

  #watchNames(namespace: string): Watch<Names> {
    const { source, clock, random, logger, isDisconnected } = this.#deps;
    let problem: string | undefined;
    let hasRead = false;
    let failingSinceMs: number | undefined;
    const onRead = (error?: unknown): void => {
      const isDenied = error instanceof AccessDenied;
      const next = error === undefined ? undefined : isDenied ? error.message : 'unreachable';
      if (next !== problem) {
        const fields = { namespace, error: errorMessage(error) };
        if (next === undefined) logger.info('services are available for DNS', { namespace });
        else if (isDenied) logger.error('DNS may not read services, and answers SERVFAIL', fields);
        else if (hasRead) logger.warn('DNS cannot read services, and answers from its cache', fields);
        else logger.info('DNS is waiting for the servers', fields);
      }
      problem = next;
      failingSinceMs =
        next === undefined || isDisconnected?.() === true ? undefined : (failingSinceMs ?? clock.monotonic());
      const isOutage = failingSinceMs !== undefined && clock.monotonic() - failingSinceMs >= OUTAGE_MS;
      logger.faults?.set(`dns/${namespace}`, isDenied ? DENIED : isOutage ? 'DNS cannot read services' : undefined);
      if (isDenied) this.#mirror?.setNames(namespace, undefined);
      hasRead ||= next === undefined;
    };
    return new Watch(
      async (read) => {
        const { value, index } = await source.names(namespace, read);
        this.#mirror?.setNames(namespace, value);
        return { index, value: byLowerCase(value) };
      },
      { clock, random, onRead },
    );
  }

  #watchChanges(namespace: string): Watch<unknown> {
    const { source, clock, random } = this.#deps;
    const { baseMs, perServiceMs, maxMs } = MIRROR_PAUSE;
    let failures = 0;
    const onRead = (error?: unknown): void => {
      failures = error === undefined ? 0 : failures + 1;
      // The watch of the names reports an outage, and has noticed it by the second failure of this one.
      const isAlone = this.#namespaces.some(([each, names]) => each === namespace && !names.isStale);
      if (failures < 2 || !isAlone) return;
      this.#limitedLogger.warn('failed to copy services to the name server of tasks', {
        namespace,
        error: errorMessage(error),
      });
    };
    const watch: Watch<number> = new Watch(
      async (read) => {
        const { value, index } = await source.changes(namespace, read);
        for (const { name, instances } of value) {
          this.#mirror?.setService(namespace, { name, instances: instances.map(normalized) });
        }
        return { index, value: value.length };
      },
      { clock, random, onRead, pauseMs: () => Math.min(maxMs, baseMs + perServiceMs * (watch.value ?? 0)) },
    );
    return watch;
  }

  /** Logs why a short name did not resolve, because a DNS reply has no room for the remedy. */
  #explainUnshared(service: string): void {
    const [namespace] = this.#namespaces.find(([, { value }]) => value?.has(service) === true) ?? [];
    if (namespace === undefined) return;
    this.#limitedLogger.warn(
      'short DNS names belong to the first namespace; use NAME.service.NAMESPACE.ns.DOMAIN, or set dns { share_short_names = true }',
      { service, namespace },
    );
  }

  #ensureWatch(namespace: string, name: string): Watch<readonly Instance[]> {
    const { source, clock, random } = this.#deps;
    const key = `${namespace}/${name}`;
    const known = this.#entries.get(key);
    if (known !== undefined) {
      known.usedMs = clock.monotonic();
      return known.watch;
    }
    const watch = new Watch<readonly Instance[]>(
      async (read) => {
        const { value, index } = await source.instances(namespace, name, read);
        const instances = value.map(normalized);
        this.#mirror?.setService(namespace, { name, instances });
        return { index, value: instances };
      },
      { clock, random },
    );
    this.#entries.set(key, { watch, usedMs: clock.monotonic() });
    this.#deps.metrics.setGauge(DNS_METRICS.watched, this.#entries.size);
    return watch;
  }

  #dropIdle(): void {
    const sinceMs = this.#deps.clock.monotonic() - IDLE_MS;
    // Stale instances could not be read again.
    const idle = [...this.#entries].filter(([, { usedMs, watch }]) => usedMs < sinceMs && !watch.isStale);
    for (const [key] of idle) this.#entries.delete(key);
    this.#deps.metrics.setGauge(DNS_METRICS.watched, this.#entries.size);
  }
}

const normalized = ({ address, port, datacenter, tags }: Instance): Instance => ({
  address,
  port,
  datacenter: datacenter.toLowerCase(),
  tags: tags.map((tag) => tag.toLowerCase()),
});
