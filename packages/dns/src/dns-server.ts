import { clientDir } from '@steppe/agent-core/internal';
import type { ClientRuntime, TaskApi } from '@steppe/client';
import { DnsGateway } from '@steppe/client/internal';
import type { AgentConfig } from '@steppe/config';
import { dnsServerSettings } from '@steppe/config/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Clock, Logger, Metrics, Random, Timer } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { resolve } from 'node:path';
import { ApiSource } from './catalog/api-source.js';
import { Catalog } from './catalog/catalog.js';
import type { ServiceSource } from './catalog/service-source.js';
import { NodeSource } from './nodes/node-source.js';
import { Responder } from './responder.js';
import { Forwarder, type Recursor } from './tasks/forwarder.js';
import { readRecursors } from './tasks/recursors.js';
import { readLocalSubnets, TaskAddresses } from './tasks/task-addresses.js';
import { TaskPort } from './tasks/task-port.js';
import { Listener } from './transport/listener.js';
import { Zone } from './zone/zone.js';

const RETRY_MS = 5_000;
/** How long the node's name servers and addresses are taken to be unchanged. */
const REFRESH_MS = 10_000;
const PORT_FAULT = 'DNS cannot open the port of dns.address and dns.port; tasks do not need it';

interface NodeAccess {
  readonly api: TaskApi;
  readonly client: ClientRuntime;
}

export interface DnsServerDeps {
  /** The source of services: the state on a server, and the connections to the servers on a client agent. */
  readonly services: ServiceSource | NodeAccess;
  readonly client: ClientRuntime | undefined;
  readonly rpc: RpcClient;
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
  readonly #gateway: DnsGateway;
  readonly #forwarder: Forwarder;
  readonly #responder: Responder;
  readonly #taskPort: TaskPort | undefined;
  readonly #unsubscribe: ((() => void) | undefined)[] = [];
  #token: Secret;
  #recursors: readonly Recursor[] = [];
  #refresh: Duty | undefined;
  #listener: Listener | undefined;
  #opening: Promise<void> | undefined;
  #retry: Timer | undefined;

  constructor(config: AgentConfig, deps: DnsServerDeps) {
    const { services, client, logger } = deps;
    const settings = dnsServerSettings(config);
    this.#config = config;
    this.#deps = deps;
    this.#token = settings.token;
    const source = 'names' in services ? services : this.#connectNode(services);
    const isDisconnected = (): boolean => (client?.pendingRegistration() ?? client?.heartbeatProblem()) !== undefined;
    const { namespaces, shareShortNames } = settings;
    const catalog = new Catalog(namespaces, { ...deps, source, isDisconnected, shareShortNames });
    const options = { ...settings, ttlSeconds: settings.ttlMs / 1_000 };
    this.#catalog = catalog;
    const { bridgeNetworkName: name, bridgeNetworkSubnet: subnet } = config.client;
    const gateway = new DnsGateway({ name, subnet }, { logger });
    const taskSubnets = client === undefined ? [] : gateway.taskSubnets();
    const local = new TaskAddresses(() => [...taskSubnets, ...readLocalSubnets()], deps.clock, REFRESH_MS);
    this.#gateway = gateway;
    this.#forwarder = new Forwarder({ ...deps, recursors: () => this.#recursors });
    this.#responder = new Responder({
      ...deps,
      zone: new Zone(options, { ...deps, catalog }),
      forwarder: this.#forwarder,
      isLocal: (address) => address.startsWith('127.') || address === '::1' || local.includes(address),
      servesTasks: false,
    });
    if (client === undefined || !settings.serveTasks) return;
    const stateDir = config.devMode ? undefined : clientDir(config);
    const allocIds = (): readonly string[] => client.allocations().map(({ allocation }) => allocation.id);
    this.#taskPort = new TaskPort(
      { ...options, directory: stateDir && resolve(stateDir, 'dns') },
      { ...deps, gateway, catalog, allocIds },
    );
  }

  /** A port that cannot be opened is a fault, and is tried again. */
  async start(): Promise<void> {
    this.#refresh = new Duty(
      { task: 'read the recursors', intervalMs: REFRESH_MS, delayMs: REFRESH_MS, round: () => this.#readRecursors() },
      this.#deps,
    );
    this.#refresh.start();
    this.#opening = this.#readRecursors().then(() => this.#open());
    await this.#opening;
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
    for (const unsubscribe of this.#unsubscribe) unsubscribe?.();
    this.#catalog.stop();
    this.#forwarder.stop();
    void this.#refresh?.stop();
    await this.#opening;
    this.#retry?.cancel();
    await Promise.all([this.#listener?.close(), this.#taskPort?.stop()]);
  }

  #connectNode({ api, client }: NodeAccess): ServiceSource {
    // The first tasks start right after the registration, before which the node may read nothing.
    const ignoreContacts = client.onDidContact(() => {
      ignoreContacts();
      this.#catalog.refresh();
    });
    this.#unsubscribe.push(
      ignoreContacts,
      api.onDidRestore(() => this.#catalog.refresh()),
    );
    return new NodeSource({
      client,
      rpc: this.#deps.rpc,
      api: new ApiSource({ api, token: () => this.#token }),
      hasToken: () => !this.#token.isEmpty,
    });
  }

  async #readRecursors(): Promise<void> {
    const { recursors } = dnsServerSettings(this.#config);
    this.#recursors = await readRecursors(recursors, this.#gateway).catch(() => this.#recursors);
  }

  async #open(): Promise<void> {
    const { clock, logger } = this.#deps;
    const { address: host, port, namespaces } = dnsServerSettings(this.#config);
    try {
      this.#listener = await Listener.open(
        { host, port },
        { respond: (message, client) => this.#responder.respond(message, client), clock, logger },
      );
      logger.info('serving DNS', { address: host, port: this.#listener.port, namespaces: namespaces.join() });
    } catch (error) {
      if (this.#retry === undefined) logger.warn(PORT_FAULT, { error: errorMessage(error) });
      this.#retry = clock.setTimer(RETRY_MS, () => void (this.#opening = this.#open()));
    }
    logger.faults?.set(this, this.#listener === undefined ? PORT_FAULT : undefined);
  }
}
