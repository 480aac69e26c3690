import type { AgentConfig } from '@steppe/config';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { ConsulClient } from '../client/consul-client.js';
import { statusIn } from '../client/read-consul.js';
import { agentServices, type AdvertisedAgent, type AgentService } from './agent-services.js';
import { Registrations } from './registrations.js';

interface AdvertiserDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Default: a client for the configured address. */
  readonly client?: Pick<ConsulClient, 'read' | 'write' | 'closeAfter'>;
}

const PERIOD_MS = 10_000;
const RETRY_MS = 1_000;

/** Keeps this agent registered in Consul from its start to its stop: `consul.auto_advertise`. */
export class Advertiser {
  readonly #advertised: AdvertisedAgent;
  readonly #logger: Logger;
  readonly #client: NonNullable<AdvertiserDeps['client']>;
  readonly #registrations: Registrations;
  readonly #duty: Duty;
  #services: readonly AgentService[];
  /** The statuses of the failures that have been logged since the last success. */
  readonly #failures = new Set<string>();
  /** A log line for each attempt would follow if the token could register services, but not read their checks. */
  #isAnnounced = false;

  constructor(advertised: AdvertisedAgent, deps: AdvertiserDeps) {
    this.#advertised = advertised;
    this.#logger = deps.logger;
    this.#client = deps.client ?? new ConsulClient(advertised.settings, deps);
    this.#registrations = new Registrations({ ...deps, client: this.#client });
    const options = {
      task: 'register in Consul',
      intervalMs: PERIOD_MS,
      retry: { baseMs: RETRY_MS, maxMs: PERIOD_MS },
    };
    // Failures are logged here, once for each kind and with a remedy.
    this.#duty = new Duty(
      { ...options, round: (signal) => this.#register(signal) },
      { clock: deps.clock, random: deps.random },
    );
    this.#services = agentServices(advertised);
  }

  start(): void {
    this.#duty.start();
  }

  /** A reload can turn TLS on or off, which changes the HTTP checks. */
  reload(config: AgentConfig): void {
    this.#services = agentServices({ ...this.#advertised, config });
    this.#duty.wake();
  }

  /** Deregisters the agent, unless Consul is too slow. */
  async stop(): Promise<void> {
    const stopped = this.#duty.stop();
    await this.#client.closeAfter(this.#withdraw());
    await stopped;
  }

  async #register(signal: AbortSignal): Promise<void> {
    const registered = await this.#registrations.reconcile(this.#services).catch((error: unknown) => {
      if (!signal.aborted) this.#reportFailure(errorMessage(error));
      throw error;
    });
    const isNews = this.#failures.size > 0 || (registered.length > 0 && !this.#isAnnounced);
    if (isNews && !signal.aborted) this.#logger.info('registered this agent in Consul', { services: this.#names() });
    this.#isAnnounced = registered.length > 0;
    this.#failures.clear();
    this.#logger.faults?.set(this, undefined);
  }

  async #withdraw(): Promise<void> {
    try {
      await this.#registrations.withdraw();
    } catch (error) {
      this.#logger.warn('failed to deregister this agent from Consul', { error: errorMessage(error) });
    }
  }

  #reportFailure(error: string): void {
    this.#logger.faults?.set(this, 'this agent cannot register itself in Consul');
    const status = statusIn(error);
    if (this.#failures.has(status)) return;
    this.#failures.add(status);
    this.#logger.warn('failed to register this agent in Consul, retrying', {
      error,
      ...(status === '403' && { fix: `give consul.token service:write on ${this.#names()}` }),
    });
  }

  #names(): string {
    return [...new Set(this.#services.map(({ Name }) => Name))].join(',');
  }
}
