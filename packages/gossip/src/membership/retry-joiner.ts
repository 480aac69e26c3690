import { errorMessage } from '@steppe/values';
import { Backoff, type Clock, type Logger, type Phase, type Random, type Startable, type Timer } from '@steppe/runtime';
import { gossipError } from '../errors.js';
import { summarizeErrors } from './join-hosts.js';
import type { Membership } from './membership.js';

export interface RetryJoinerOptions {
  /** Addresses to join once during startup, which fails if none of them answers. */
  readonly startJoin: readonly string[];
  /** Addresses to join in the background until one answers. */
  readonly retryJoin: readonly string[];
  /** Maximum number of attempts. 0 means no limit. */
  readonly retryMax: number;
  /** Maximum backoff between attempts, in milliseconds. */
  readonly retryIntervalMs: number;
}

export interface RetryJoinerDeps {
  readonly membership: Pick<Membership, 'join' | 'members'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called after `retryMax` failed attempts. The agent has no pool and should exit. */
  readonly onExhausted: (error: Error) => void;
}

/** The initial backoff. It doubles after every attempt, up to `retryIntervalMs`. */
const INITIAL_BACKOFF_MS = 1_000;
/** Attempts during which it is normal that the other servers have not started. */
const QUIET_ATTEMPTS = 6;
/** Interval of the check whether this agent is the only live member, if there are addresses to try. */
const ISOLATION_CHECK_MS = 60_000;

/**
 * Joins the agent to its pool, and rejoins it later. Nomad stops at the first success, so two halves of a pool that
 * have forgotten each other stay apart. Here, an agent that finds itself alone tries its configured addresses again.
 */
export class RetryJoiner implements Startable {
  readonly name = 'join';
  readonly phase: Phase = 'work';
  readonly #options: RetryJoinerOptions;
  readonly #deps: RetryJoinerDeps;
  readonly #stopped = new AbortController();
  readonly #backoff: Backoff;
  #timer: Timer | undefined;

  constructor(options: RetryJoinerOptions, deps: RetryJoinerDeps) {
    this.#options = options;
    this.#deps = deps;
    const retry = { baseMs: INITIAL_BACKOFF_MS, maxMs: options.retryIntervalMs, spread: [0.75, 1] } as const;
    this.#backoff = new Backoff(retry, deps.random);
  }

  /** @throws GOSSIP_JOIN_FAILED if no address in `startJoin` answers */
  async start(): Promise<void> {
    const { startJoin, retryJoin } = this.#options;
    if (startJoin.length > 0) {
      const { joined, errors } = await this.#join(startJoin);
      if (joined === 0) throw gossipError({ code: 'GOSSIP_JOIN_FAILED' }, summarizeErrors(errors, '\n'));
      if (this.#hasMetOthers(joined)) this.#deps.logger.info('joined the pool', { contacts: joined });
    }
    if (retryJoin.length > 0) void this.#attempt(1);
    else if (startJoin.length > 0) this.#watchForIsolation();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#timer?.cancel();
  }

  #join(addresses: readonly string[]) {
    return this.#deps.membership.join(addresses, { signal: this.#stopped.signal });
  }

  async #attempt(attempt: number): Promise<void> {
    const { retryJoin, retryMax } = this.#options;
    const { logger, onExhausted } = this.#deps;
    const outcome = await this.#join(retryJoin).catch((error: unknown) => ({
      joined: 0,
      errors: [errorMessage(error)],
    }));
    if (this.#stopped.signal.aborted) return;
    if (outcome.joined > 0) {
      const hasMetOthers = this.#hasMetOthers(outcome.joined);
      if (hasMetOthers) logger.info('joined the pool', { contacts: outcome.joined, attempts: attempt });
      if (hasMetOthers || outcome.errors.length === 0) this.#watchForIsolation();
      else this.#awaitOthers(attempt, outcome.errors);
      return;
    }
    if (retryMax > 0 && attempt >= retryMax) {
      const message = `no server could be joined in ${attempt} attempts: ${summarizeErrors(outcome.errors)}`;
      logger.error('max join retry exhausted, exiting', { attempts: attempt });
      onExhausted(gossipError({ code: 'GOSSIP_JOIN_FAILED' }, message));
      return;
    }
    const waitMs = this.#backoff.next();
    logger.warn('failed to join the pool, retrying', {
      errors: summarizeErrors(outcome.errors),
      retry_ms: Math.round(waitMs),
    });
    this.#runAfter(waitMs, () => void this.#attempt(attempt + 1));
  }

  /** Keeps trying after reaching only this agent, which may be the first of its pool. That is no reason to give up. */
  #awaitOthers(attempt: number, errors: readonly string[]): void {
    const waitMs = this.#backoff.next();
    this.#deps.logger[attempt <= QUIET_ATTEMPTS ? 'info' : 'warn']('no other server answers yet, retrying', {
      errors: summarizeErrors(errors),
      retry_ms: Math.round(waitMs),
    });
    this.#runAfter(waitMs, () => void this.#attempt(attempt + 1));
  }

  /** Whether a join has reached more than this agent itself, whose own address is usually in the list. */
  #hasMetOthers(joined: number): boolean {
    return joined > 0 && !this.#isAlone();
  }

  #isAlone(): boolean {
    return this.#deps.membership.members().filter(({ status }) => status === 'alive').length <= 1;
  }

  /** From now on, retries all addresses without a limit whenever this agent is alone. */
  #watchForIsolation(): void {
    this.#runAfter(ISOLATION_CHECK_MS, () => void this.#rejoinIfIsolated());
  }

  async #rejoinIfIsolated(): Promise<void> {
    if (this.#isAlone()) {
      const { startJoin, retryJoin } = this.#options;
      // A member that has left refuses to join.
      const { joined } = await this.#join([...startJoin, ...retryJoin]).catch(() => ({ joined: 0 }));
      if (this.#hasMetOthers(joined)) this.#deps.logger.info('rejoined the pool', { contacts: joined });
    }
    if (!this.#stopped.signal.aborted) this.#watchForIsolation();
  }

  #runAfter(ms: number, run: () => void): void {
    this.#timer = this.#deps.clock.setTimer(ms, run);
  }
}
