import type { DnsGateway } from '@steppe/client/internal';
import { parseRecursor } from '@steppe/config/internal';
import type { Clock, Logger, Metrics, Random, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { Responder } from '../responder.js';
import { Listener } from '../transport/listener.js';
import type { Zone } from '../zone/zone.js';
import { Forwarder, type Recursor } from './forwarder.js';
import { TaskAddresses } from './task-addresses.js';

/** `resolv.conf` cannot name another. */
const PORT = 53;
const RECONCILE_MS = 10_000;
/** As in the C library. */
const MAX_NODE_SERVERS = 3;

export interface TaskPortDeps {
  readonly gateway: DnsGateway;
  readonly zone: Zone;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The name server of tasks in bridge networks and containers. It opens when the first of them needs it. */
export class TaskPort {
  readonly #configured: readonly string[];
  readonly #deps: TaskPortDeps;
  readonly #forwarder: Forwarder;
  #recursors: readonly Recursor[] = [];
  #listener: Listener | undefined;
  #reconciling: Promise<void> | undefined;
  #ticker: Timer | undefined;
  #problem: string | undefined;
  #isStopped = false;

  constructor({ recursors }: { readonly recursors: readonly string[] }, deps: TaskPortDeps) {
    this.#configured = recursors;
    this.#deps = deps;
    this.#forwarder = new Forwarder({ ...deps, recursors: () => this.#recursors });
  }

  /** Serves the tasks that have outlived the previous agent. */
  async resume(): Promise<void> {
    if (await this.#deps.gateway.exists()) await this.address();
  }

  /** @returns `undefined` if the port cannot be opened */
  async address(): Promise<string | undefined> {
    if (this.#isStopped) return undefined;
    this.#ticker ??= this.#deps.clock.setTicker(RECONCILE_MS, () => void this.#reconcile());
    if (this.#listener === undefined) await this.#reconcile();
    return this.#listener && this.#deps.gateway.address;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#ticker?.cancel();
    this.#forwarder.stop();
    await this.#reconciling;
    await this.#listener?.close();
  }

  #reconcile(): Promise<void> {
    this.#reconciling ??= this.#open()
      .catch((error: unknown) => this.#warn(errorMessage(error)))
      .finally(() => (this.#reconciling = undefined));
    return this.#reconciling;
  }

  async #open(): Promise<void> {
    const { gateway, zone, clock, logger, metrics } = this.#deps;
    const servers =
      this.#configured.length > 0 ? this.#configured : (await gateway.readNodeServers()).slice(0, MAX_NODE_SERVERS);
    this.#recursors = servers.flatMap((server) => parseRecursor(server) ?? []);
    await gateway.prepare();
    if (this.#listener === undefined) {
      const addresses = new TaskAddresses(() => gateway.taskSubnets(), clock);
      const tasks = { includes: (address: string) => addresses.includes(address), forwarder: this.#forwarder };
      const responder = new Responder({ zone, metrics, tasks });
      const respond = responder.respond.bind(responder);
      this.#listener = await Listener.open({ host: gateway.address, port: PORT }, { respond, clock, logger });
      logger.info('serving DNS to tasks', { address: `${gateway.address}:${PORT}` });
    }
    this.#problem = undefined;
  }

  #warn(error: string): void {
    if (error === this.#problem) return;
    this.#problem = error;
    this.#deps.logger.warn('tasks in bridge networks and containers cannot resolve services', {
      error,
      remedy: `run the agent as root with the program ip, and keep port ${PORT} of ${this.#deps.gateway.address} free; or set dns.serve_tasks = false`,
    });
  }
}
