import type {
  Staleness,
  StoredSecret,
  StoreFailure,
  StoreListener,
  StoreRequest,
  StoreTask,
} from '@steppe/extension/internal';
import { errorMessage } from '@steppe/values';
import { isOutage, RESPONSE_TEXTS, VaultRefusal, type VaultApi } from '../connection/vault-api.js';
import { blockValues } from './block-values.js';
import { decodeHeld, encodeHeld, leaseOf, ownerOf, type HeldSecret } from './held-secret.js';
import {
  afterRefusal,
  afterRenewal,
  firstSchedule,
  hasExpired,
  nextStep,
  resumed,
  retryPause,
  type Moment,
} from './schedule.js';
import { SecretAttempts, type SecretAttemptsDeps } from './secret-attempts.js';
import { renewLease, SecretFetcher } from './secret-requests.js';
import { lifeOf } from './secret-response.js';

export interface VaultSecretDeps extends SecretAttemptsDeps, Pick<StoreTask, 'record' | 'inTurn'> {
  readonly api: VaultApi;
  /** How often a secret without a lease is read. */
  readonly defaultTermMs: number;
  /** The longest pause during an outage while the task has no usable secret. */
  readonly maxOutagePauseMs: number;
}

type Token = string | undefined;

/** One round of a loop. @returns the result of the loop, or how long to wait for the next round */
type Round<T> = (token: Token) => Promise<{ readonly result: T } | { readonly waitMs: number }>;

interface Waiter {
  readonly failed: (failure: StoreFailure) => void;
  /** Whether the task has no usable secret. */
  readonly isNeeded: () => boolean;
}

const AT_ONCE = { waitMs: 0 } as const;
const UNTIL_WOKEN = { waitMs: Number.POSITIVE_INFINITY } as const;

/** One secret of one task. It is recorded before the task gets it, so that a restarted agent continues with it. */
export class VaultSecret implements StoredSecret {
  readonly #request: StoreRequest;
  readonly #deps: VaultSecretDeps;
  readonly #fetcher: SecretFetcher;
  /** Turns monotonic time into Unix time, which records need, without following later steps of the clock. */
  readonly #originMs: number;
  readonly #loaded: Promise<void>;
  #held: HeldSecret | undefined;
  /** What the listener of `follow` has, which lags behind `#held` while that is being recorded. */
  #given: HeldSecret | undefined;
  /** The retry state of the running loop. */
  #attempts: SecretAttempts | undefined;
  #isIdle = false;
  /** Whether Vault has stopped renewing the lease, which may therefore have ended early. */
  #isRevoked = false;

  constructor(request: StoreRequest, deps: VaultSecretDeps) {
    this.#request = request;
    this.#deps = deps;
    this.#fetcher = new SecretFetcher(deps.api, request);
    this.#originMs = deps.clock.now() - deps.clock.monotonic();
    this.#loaded = this.#load();
  }

  async follow(listener: StoreListener, signal: AbortSignal): Promise<void> {
    const { answered, catchUp, failed, isWatched = () => true, superseded } = listener;
    if (catchUp !== undefined) this.#deps.session.runBeforeSignal(catchUp, signal);
    await this.#loaded;
    this.#given = this.#held;
    // A stored value may have changed since it was recorded, and reading it again has no side effect.
    if (this.#held !== undefined && isStoredValue(this.#request, this.#held)) {
      this.#held = { ...this.#held, schedule: { ...this.#held.schedule, dueMs: 0 } };
    }
    let isDelivered = false;
    const deliver = async (held: HeldSecret): Promise<void> => {
      try {
        signal.throwIfAborted();
        answered(held.json);
        const before = this.#given;
        this.#given = held;
        isDelivered = true;
        if (before === undefined || before.json === held.json) return;
        if (before.schedule.expiresMs !== undefined) superseded?.('ended');
        else if (before.owner !== held.owner) superseded?.('outdated');
      } catch (error) {
        signal.throwIfAborted();
        await this.#hold(undefined, signal);
        throw new VaultRefusal(400, errorMessage(error));
      }
    };
    const round: Round<never> = async (token) => {
      const held = this.#held?.owner === ownerOf(token) ? this.#held : undefined;
      const { action, waitMs } = nextStep(held?.schedule, this.#now());
      this.#isIdle = action === 'replace' && !isWatched();
      if (this.#isIdle) {
        // The last renewal has moved its end.
        if (held !== undefined && held.json === this.#given?.json) this.#given = held;
        return UNTIL_WOKEN;
      }
      if (held !== undefined && waitMs > 0) {
        await deliver(held);
        return { waitMs };
      }
      const tokenLeftMs = held !== undefined && action === 'replace' ? this.#replaceTokenFor(held) : 0;
      if (held !== undefined && tokenLeftMs > 0) {
        if (!hasExpired(held.schedule, this.#now())) await deliver(held);
        return { waitMs: tokenLeftMs };
      }
      try {
        if (held !== undefined && action === 'renew') await this.#renew(held, token, signal);
        else await deliver(await this.#read(token, signal));
        return AT_ONCE;
      } catch (error) {
        // The other data of the template must not be held up while a recorded secret is still good.
        const isGood = held !== undefined && !hasExpired(held.schedule, this.#now());
        if (isGood && !isDelivered) await deliver(held);
        throw error;
      }
    };
    const isNeeded = (): boolean => !isDelivered || this.staleness() !== undefined;
    await this.#repeat(round, { failed, isNeeded }, signal).catch(() => undefined);
  }

  staleness(): Staleness | undefined {
    const given = this.#given;
    if (given === undefined) return undefined;
    if (hasExpired(given.schedule, this.#now())) return 'ended';
    if (given.owner === ownerOf(this.#deps.session.current())) return undefined;
    return leaseOf(given) === undefined ? 'outdated' : 'ended';
  }

  wake(): void {
    if (this.#isIdle) this.#attempts?.wake();
  }

  values(
    { engine, failed }: Parameters<StoredSecret['values']>[0],
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, string>>> {
    const round: Round<Readonly<Record<string, string>>> = async (token) => {
      const held = this.#held === undefined || this.#isEnding(this.#held, token) ? undefined : this.#held;
      return { result: blockValues(held ?? (await this.#read(token, signal)), engine) };
    };
    return this.#repeat(round, { failed, isNeeded: () => true }, signal);
  }

  renew(signal: AbortSignal): Promise<boolean> {
    const round: Round<boolean> = async (token) => {
      const held = this.#held;
      if (held?.schedule.expiresMs === undefined) return { result: false };
      if (this.#isEnding(held, token)) return { result: true };
      const { waitMs } = nextStep(held.schedule, this.#now());
      if (waitMs === 0 && held.schedule.action === 'renew') await this.#renew(held, token, signal);
      return { waitMs };
    };
    return this.#repeat(round, { failed: () => undefined, isNeeded: () => false }, signal).catch(() => false);
  }

  /** Rejects when the signal is aborted, or `failed` throws. */
  async #repeat<T>(round: Round<T>, { failed, isNeeded }: Waiter, signal: AbortSignal): Promise<T> {
    await this.#loaded;
    const attempts = new SecretAttempts(this.#deps, signal);
    this.#attempts = attempts;
    try {
      for (;;) {
        signal.throwIfAborted();
        try {
          const outcome = await round(await this.#deps.session.token(signal));
          if ('result' in outcome) return outcome.result;
          if (outcome.waitMs > 0) attempts.reset();
          await attempts.wait(outcome.waitMs);
        } catch (error) {
          signal.throwIfAborted();
          const { failure, backoffMs } = attempts.fail(error);
          this.#doubtToken(error);
          failed(failure);
          const limitMs = failure.kind === 'outage' && isNeeded() ? this.#deps.maxOutagePauseMs : backoffMs;
          await attempts.wait(retryPause(Math.min(backoffMs, limitMs), this.#held?.schedule, this.#now()));
        }
      }
    } finally {
      attempts.close();
    }
  }

  /** Whether a secret expires, and the time to replace it has come. */
  #isEnding(held: HeldSecret, token: Token): boolean {
    if (held.owner !== ownerOf(token) && leaseOf(held) !== undefined) return true;
    const { action, waitMs } = nextStep(held.schedule, this.#now());
    return held.schedule.expiresMs !== undefined && action === 'replace' && waitMs === 0;
  }

  /**
   * Asks for a new token if the present one cannot replace an expiring secret. Vault cuts a lease to the life of a batch
   * token, so another lease from that token would end just as soon.
   * @returns how long to wait for the new token
   */
  #replaceTokenFor(held: HeldSecret): number {
    const { expiresMs } = held.schedule;
    if (expiresMs === undefined) return 0;
    const leftMs = leaseOf(held) === undefined || this.#isRevoked ? 0 : Math.max(expiresMs - this.#now(), 0);
    return this.#deps.session.replaceIfEnding(leftMs);
  }

  async #read(token: Token, signal: AbortSignal): Promise<HeldSecret> {
    const { clock, defaultTermMs, inTurn } = this.#deps;
    const { json, response, engine } = await inTurn(() => this.#fetcher.fetch({ token, signal }), signal);
    const life = lifeOf(response, { isKeyValue: engine !== 'other', defaultTermMs, nowMs: clock.now() });
    const before = this.#held?.json;
    const text = RESPONSE_TEXTS.get(json) ?? JSON.stringify(json);
    const held = {
      json: before !== undefined && withoutRequestId(before) === withoutRequestId(text) ? before : text,
      engine,
      owner: ownerOf(token),
      schedule: firstSchedule(life, this.#moment()),
    };
    await this.#hold(held, signal);
    return held;
  }

  async #renew(held: HeldSecret, token: Token, signal: AbortSignal): Promise<void> {
    const { api, inTurn } = this.#deps;
    const lease = leaseOf(held);
    const granted =
      lease &&
      (await inTurn(() => renewLease(api, lease, { token, signal }), signal, 'lease').catch((error: unknown) => {
        if (isOutage(error)) throw error;
        this.#doubtToken(error);
        return undefined;
      }));
    this.#isRevoked = granted === undefined && held.schedule.isRenewed;
    const moment = this.#moment();
    const schedule = granted ? afterRenewal(held.schedule, granted, moment) : afterRefusal(held.schedule, moment);
    await this.#hold({ ...held, schedule }, signal);
  }

  /** Older versions of Vault refuse a revoked token in the same words as a request that its policies deny. */
  #doubtToken(error: unknown): void {
    if (error instanceof VaultRefusal && error.status === 403) this.#deps.session.doubt();
  }

  async #load(): Promise<void> {
    const text = await this.#deps.record.load();
    const held = text === undefined ? undefined : decodeHeld(text);
    this.#held = held && { ...held, schedule: resumed(held.schedule, this.#now()) };
  }

  async #hold(held: HeldSecret | undefined, signal: AbortSignal): Promise<void> {
    // The record may already belong to a successor.
    signal.throwIfAborted();
    this.#held = held;
    await this.#deps.record.save(held && encodeHeld(held));
  }

  #now(): number {
    return this.#originMs + this.#deps.clock.monotonic();
  }

  #moment(): Moment {
    return { nowMs: this.#now(), jitter: this.#deps.random.next() };
  }
}

const isStoredValue = ({ operation }: StoreRequest, { engine }: HeldSecret): boolean =>
  operation === 'list' || (operation === 'read' && engine !== 'other');

/** Each response has an id of its own, which must not count as a change. */
const withoutRequestId = (json: string): string => json.replace(/"request_id": ?"[^"]*"/, '');
