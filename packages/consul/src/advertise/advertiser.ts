import type { AgentConfig } from '@steppe/config';
import { Backoff, type Clock, type Logger, type Random } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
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
  readonly #pause: WakeableSleep;
  readonly #backoff: Backoff;
  #services: readonly AgentService[];
  #running: Promise<void> | undefined;
  /** The statuses of the failures that have been logged since the last success. */
  readonly #failures = new Set<string>();
  #isStopping = false;

  constructor(advertised: AdvertisedAgent, deps: AdvertiserDeps) {
    this.#advertised = advertised;
    this.#logger = deps.logger;
    this.#client = deps.client ?? new ConsulClient(advertised.settings, deps);
    this.#registrations = new Registrations({ ...deps, client: this.#client });
    this.#pause = new WakeableSleep(deps);
    this.#backoff = new Backoff({ baseMs: RETRY_MS, maxMs: PERIOD_MS }, deps.random);
    this.#services = agentServices(advertised);
  }

  start(): void {
    this.#running = this.#run();
  }

  /** A reload can turn TLS on or off, which changes the HTTP checks. */
  reload(config: AgentConfig): void {
    this.#services = agentServices({ ...this.#advertised, config });
    this.#pause.wake();
  }

  /** Deregisters the agent, unless Consul is too slow. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#pause.wake();
    await this.#client.closeAfter(this.#withdraw());
    await this.#running;
  }

  async #run(): Promise<void> {
    // A log line for each attempt would follow if the token could register services, but not read their checks.
    let isAnnounced = false;
    while (!this.#isStopping) {
      try {
        const registered = await this.#registrations.reconcile(this.#services);
        const isNews = this.#failures.size > 0 || (registered.length > 0 && !isAnnounced);
        if (isNews && !this.#isStopping)
          this.#logger.info('registered this agent in Consul', { services: this.#names() });
        isAnnounced = registered.length > 0;
        this.#failures.clear();
        this.#logger.faults?.set(this, undefined);
        this.#backoff.reset();
        await this.#pause.wait(PERIOD_MS);
      } catch (error) {
        if (!this.#isStopping) this.#reportFailure(errorMessage(error));
        await this.#pause.wait(this.#backoff.next());
      }
    }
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
