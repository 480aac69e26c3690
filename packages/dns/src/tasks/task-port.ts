import type { DnsGateway } from '@steppe/client/internal';
import type { Clock, Logger, Metrics, Random, Timer } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Catalog } from '../catalog/catalog.js';
import { versionOf } from '../catalog/versions.js';
import { nameServerConnector, type NameServerLink } from '../name-server/link.js';
import type { NameServerSettings, ToAgent } from '../name-server/protocol.js';
import { readRecursors } from './recursors.js';

/** `resolv.conf` cannot name another. */
const PORT = 53;
const RECONCILE_MS = 10_000;
const REPLY_MS = 5_000;
const FAULT = 'tasks cannot resolve services';
const REMEDY = `run the agent as root with the program ip, and keep port ${PORT} of its bridge free; or set dns.serve_tasks = false`;

interface TaskPortOptions
  extends Pick<NameServerSettings, 'domains' | 'namespaces' | 'ttlSeconds' | 'aRecordLimit' | 'shareShortNames'> {
  readonly recursors: readonly string[];
  /** For the name server's socket; `undefined` if tasks end with the agent. */
  readonly directory: string | undefined;
}

export interface TaskPortDeps {
  readonly gateway: DnsGateway;
  readonly catalog: Catalog;
  readonly allocIds: () => readonly string[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Keeps the name server of tasks running and supplied, from the start of the first task that needs it. */
export class TaskPort {
  readonly #options: TaskPortOptions;
  readonly #deps: TaskPortDeps;
  readonly #connect: () => Promise<NameServerLink>;
  #link: NameServerLink | undefined;
  #onListening: ((error: string | undefined) => void) | undefined;
  #reconciling: Promise<void> | undefined;
  #ticker: Timer | undefined;
  #ignoreDrift: (() => void) | undefined;
  #problem: string | undefined;
  #isListening = false;
  #isStopped = false;

  constructor(options: TaskPortOptions, deps: TaskPortDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#connect = nameServerConnector(options.directory, {
      ...deps,
      receive: (message) => void this.#receive(message),
      onClose: () => this.#handleClose(),
    });
  }

  /** Serves the tasks that have outlived the previous agent. */
  async resume(): Promise<void> {
    if (await this.#deps.gateway.exists()) await this.address();
  }

  /** @returns `undefined` if the port cannot be opened */
  async address(): Promise<string | undefined> {
    if (this.#isStopped) return undefined;
    this.#ticker ??= this.#deps.clock.setTicker(RECONCILE_MS, () => void this.#reconcile());
    this.#ignoreDrift ??= this.#deps.gateway.onDrift(() => void this.#reconcile());
    if (this.#isListening) this.#sendAllocations();
    else await this.#reconcile();
    return this.#isListening ? this.#deps.gateway.address : undefined;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#ticker?.cancel();
    this.#ignoreDrift?.();
    await this.#reconciling;
    this.#sendAllocations();
    await this.#link?.release();
  }

  #reconcile(): Promise<void> {
    this.#reconciling ??= this.#open()
      .then(
        () => this.#report(undefined),
        (error: unknown) => this.#report(errorMessage(error)),
      )
      .finally(() => (this.#reconciling = undefined));
    return this.#reconciling;
  }

  async #open(): Promise<void> {
    const { gateway, clock, logger } = this.#deps;
    await (this.#isListening ? gateway.repair() : gateway.prepare());
    const settings = await this.#readSettings();
    const link = this.#link ?? (await this.#attach());
    const reply = new Promise<string | undefined>((resolve) => (this.#onListening = resolve));
    link.send({ kind: 'listen', settings });
    const error = await raceDeadline({ clock, timeoutMs: REPLY_MS }, () => reply).catch(
      () => 'the process steppe-name-server does not respond',
    );
    const wasListening = this.#isListening;
    this.#isListening = error === undefined;
    if (error !== undefined) throw new Error(error);
    this.#sendAllocations();
    if (!wasListening) logger.info('serving DNS to tasks', { address: `${gateway.address}:${PORT}` });
  }

  async #readSettings(): Promise<NameServerSettings> {
    const { gateway } = this.#deps;
    const { recursors: configured, domains, namespaces, ttlSeconds, aRecordLimit, shareShortNames } = this.#options;
    const recursors = await readRecursors(configured, gateway);
    return {
      host: gateway.address,
      port: PORT,
      subnets: gateway.taskSubnets(),
      recursors,
      domains,
      namespaces,
      ttlSeconds,
      aRecordLimit,
      shareShortNames,
    };
  }

  async #attach(): Promise<NameServerLink> {
    const link = await this.#connect();
    this.#link = link;
    this.#deps.catalog.mirrorTo({
      setNames: (namespace, names) => link.send({ kind: 'names', namespace, names }),
      setService: (namespace, service) => link.send({ kind: 'service', namespace, ...service }),
    });
    return link;
  }

  #sendAllocations(): void {
    const ids = this.#deps.allocIds();
    // A starting agent has not restored its allocations yet.
    if (this.#isListening && ids.length > 0) this.#link?.send({ kind: 'allocations', ids });
  }

  async #receive(message: ToAgent): Promise<void> {
    const { catalog, metrics } = this.#deps;
    if (message.kind === 'listening') this.#onListening?.(message.error);
    else if (message.kind === 'count') metrics.incrCounter(message.metric, 1, message.labels);
    else {
      // A name server that is started meanwhile uses the same ids for other lookups.
      const link = this.#link;
      const found = await catalog.lookup(message.name, message.namespace);
      const version = found && versionOf(found);
      link?.send({
        kind: 'found',
        id: message.id,
        version,
        instances: version === message.version ? undefined : found,
      });
    }
  }

  #handleClose(): void {
    const wasListening = this.#isListening;
    this.#link = undefined;
    this.#isListening = false;
    this.#onListening?.('the name server has ended');
    // A name server that exits right after its start is replaced only by the ticker.
    if (wasListening && !this.#isStopped) void this.#reconcile();
  }

  #report(error: string | undefined): void {
    const { logger } = this.#deps;
    logger.faults?.set(this, error && `${FAULT} by DNS: ${REMEDY}`);
    if (error !== undefined && error !== this.#problem) logger.warn(FAULT, { error, remedy: REMEDY });
    this.#problem = error;
  }
}
