import type { TaskApi } from '@steppe/client';
import { DnsGateway } from '@steppe/client/internal';
import type { AgentConfig } from '@steppe/config';
import { dnsServerSettings } from '@steppe/config/internal';
import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { errorMessage, type Secret } from '@steppe/values';
import { ApiSource } from './catalog/api-source.js';
import { Catalog } from './catalog/catalog.js';
import type { ServiceSource } from './catalog/service-source.js';
import { Responder } from './responder.js';
import { TaskPort } from './tasks/task-port.js';
import { Listener } from './transport/listener.js';
import { Zone } from './zone/zone.js';

export interface DnsServerDeps {
  /** The state on a server, and the API on a client agent. */
  readonly services: ServiceSource | TaskApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The DNS server of an agent: the configured port, and the one for the node's tasks. */
export class DnsServer {
  readonly #config: AgentConfig;
  readonly #deps: DnsServerDeps;
  readonly #catalog: Catalog;
  readonly #zone: Zone;
  readonly #taskPort: TaskPort | undefined;
  readonly #unsubscribe: (() => void) | undefined;
  #token: Secret;
  #listener: Listener | undefined;

  constructor(config: AgentConfig, deps: DnsServerDeps) {
    const { services, logger } = deps;
    const settings = dnsServerSettings(config);
    this.#config = config;
    this.#deps = deps;
    this.#token = settings.token;
    const source = 'names' in services ? services : new ApiSource({ api: services, token: () => this.#token });
    this.#catalog = new Catalog(settings.namespaces, { ...deps, source });
    this.#unsubscribe = 'names' in services ? undefined : services.onDidRestore?.(() => this.#catalog.refresh());
    this.#zone = new Zone({ ...settings, ttlSeconds: settings.ttlMs / 1_000 }, { ...deps, catalog: this.#catalog });
    if (!config.client.enabled || !settings.serveTasks) return;
    const { bridgeNetworkName: name, bridgeNetworkSubnet: subnet } = config.client;
    const gateway = new DnsGateway({ name, subnet }, { logger });
    this.#taskPort = new TaskPort(settings, { ...deps, gateway, zone: this.#zone });
  }

  /** @throws an `Error` if the configured port cannot be opened */
  async start(): Promise<void> {
    const { clock, logger, metrics } = this.#deps;
    const { address: host, port, namespaces } = dnsServerSettings(this.#config);
    const responder = new Responder({ zone: this.#zone, metrics });
    try {
      this.#listener = await Listener.open(
        { host, port },
        { respond: responder.respond.bind(responder), clock, logger },
      );
    } catch (error) {
      await this.stop();
      throw new Error(`cannot open the port of dns.address and dns.port: ${errorMessage(error)}`, { cause: error });
    }
    logger.info('serving DNS', { address: host, port: this.#listener.port, namespaces: namespaces.join() });
    await this.#taskPort?.resume();
  }

  /** The name server for a task's `resolv.conf`; `undefined` if there is none. */
  async addressForTasks(): Promise<string | undefined> {
    return this.#taskPort?.address();
  }

  reload(config: AgentConfig): void {
    const { token } = dnsServerSettings(config);
    if (token.equals(this.#token)) return;
    this.#token = token;
    this.#catalog.refresh();
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#catalog.stop();
    await Promise.all([this.#listener?.close(), this.#taskPort?.stop()]);
  }
}
