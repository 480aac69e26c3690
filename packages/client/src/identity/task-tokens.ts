import type { SignedIdentity, Task, TaskIdentity } from '@steppe/domain';
import { identitiesOf } from '@steppe/domain/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { Backoff, type Clock, type Logger, type Random, type Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';

/** Identifies a token of an allocation. */
export type IdentityName = Omit<SignedIdentity, 'token'>;

export interface TaskTokensOptions {
  readonly allocId: string;
  /** {@link TaskTokens.renewals} stored before the agent restarted, because tasks may still use those tokens. */
  readonly renewals?: Readonly<Record<string, number>> | undefined;
}

export interface TaskTokensDeps {
  /** Current tasks of the allocation that may still need tokens. */
  readonly tasks: () => readonly Task[];
  /** Requests new tokens. */
  readonly sign: (names: readonly IdentityName[]) => Promise<readonly SignedIdentity[]>;
  /** Delivers new tokens of these identities to a task. Rejects when that failed. */
  readonly deliver: (task: Task, renewed: readonly TaskIdentity[]) => Promise<void>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** An identity whose tokens expire. */
interface Expiring {
  readonly key: string;
  readonly task: Task;
  readonly identity: TaskIdentity;
}

/** A token is renewed after half of its lifetime, plus a jitter of up to this fraction of that half. */
const SPREAD = 0.1;
/** How often tokens are compared with the clock, and how far they may be from it. */
const CHECK_MS = 60_000;
const PERIOD = v.object({ nbf: v.number(), exp: v.number() });
const RETRY = { baseMs: 1_000, maxMs: 60_000, spread: [1, 1.25] } as const;

/**
 * Holds the identity tokens of one allocation's tasks, renews them before they expire, and retries failed renewals. A
 * token's lifetime counts from its arrival by the local clock, because the servers' clocks may differ.
 */
export class TaskTokens {
  readonly #allocId: string;
  readonly #deps: TaskTokensDeps;
  readonly #tokens = new Map<string, string>();
  /** When the oldest token that a task may still use is due for renewal, in monotonic time. */
  readonly #dueMs = new Map<string, number>();
  #state: 'new' | 'started' | 'stopped' = 'new';
  #isRenewing = false;
  readonly #backoff: Backoff;
  #timer: Timer | undefined;

  constructor({ allocId, renewals = {} }: TaskTokensOptions, deps: TaskTokensDeps) {
    this.#allocId = allocId;
    this.#deps = deps;
    this.#backoff = new Backoff(RETRY, deps.random);
    const { clock } = deps;
    for (const [key, atMs] of Object.entries(renewals)) this.#dueMs.set(key, clock.monotonic() + atMs - clock.now());
  }

  /** When tokens are due for renewal, Unix milliseconds. Contains no secrets. */
  get renewals(): Readonly<Record<string, number>> {
    const { clock } = this.#deps;
    const aheadMs = clock.now() - clock.monotonic();
    return Object.fromEntries([...this.#dueMs].map(([key, dueMs]) => [key, Math.round(dueMs + aheadMs)]));
  }

  /** The latest token; `undefined` if there is none. */
  of(task: string, identity: string): string | undefined {
    return this.#tokens.get(keyOf({ task, identity }));
  }

  /**
   * Stores tokens that arrived with the allocation. Existing renewal times stay, because a task may still use the
   * earlier tokens.
   */
  take(signed: readonly SignedIdentity[]): void {
    for (const each of signed) this.#tokens.set(keyOf(each), each.token);
    for (const { key, identity } of this.#expiring()) {
      if (this.#tokens.has(key) && !this.#dueMs.has(key)) this.#dueMs.set(key, this.#dueOf(identity));
    }
    this.#arm();
  }

  /** Starts renewing tokens. */
  start(): void {
    if (this.#state !== 'new') return;
    this.#state = 'started';
    const nowMs = this.#deps.clock.monotonic();
    for (const { key, identity } of this.#expiring()) {
      // The system clock was set back while the agent was stopped.
      if ((this.#dueMs.get(key) ?? 0) > nowMs + identity.ttlMs) this.#dueMs.set(key, nowMs);
    }
    this.#arm();
  }

  /** Resumes renewal for tasks that had ended and run again. */
  resume(): void {
    this.#arm();
  }

  stop(): void {
    this.#state = 'stopped';
    this.#timer?.cancel();
  }

  #arm(pauseMs = 0): void {
    this.#timer?.cancel();
    if (this.#state !== 'started' || this.#isRenewing) return;
    const { clock } = this.#deps;
    const nextMs = Math.min(...this.#expiring().map(({ key }) => this.#dueMs.get(key) ?? Number.POSITIVE_INFINITY));
    if (nextMs === Number.POSITIVE_INFINITY) return;
    const waitMs = Math.max(pauseMs, Math.min(CHECK_MS, nextMs - clock.monotonic()));
    this.#timer = clock.setTimer(waitMs, () => void this.#renew());
  }

  /** Never rejects. */
  async #renew(): Promise<void> {
    this.#isRenewing = true;
    const { logger } = this.#deps;
    let pauseMs = 0;
    try {
      await this.#renewDue();
      this.#backoff.reset();
    } catch (error) {
      pauseMs = this.#backoff.next();
      if (this.#state !== 'stopped') {
        const details = { alloc_id: this.#allocId, error: errorMessage(error), retry_ms: Math.round(pauseMs) };
        logger.warn('failed to renew task tokens', details);
      }
    }
    this.#isRenewing = false;
    this.#arm(pauseMs);
  }

  async #renewDue(): Promise<void> {
    const { clock, sign } = this.#deps;
    const nowMs = clock.monotonic();
    const isDue = (key: string): boolean => (this.#dueMs.get(key) ?? Number.POSITIVE_INFINITY) <= nowMs;
    const asked = this.#expiring().filter(({ key }) => isDue(key) || isMisdated(this.#tokens.get(key), clock.now()));
    if (asked.length === 0) return;
    const signed = await sign(asked.map(({ task, identity }) => ({ task: task.name, identity: identity.name })));
    if (this.#state === 'stopped') return;
    const fresh = new Map(signed.map((each) => [keyOf(each), each.token]));
    // While a clock is still wrong, a new token is no better, and must not restart its task.
    const due = asked.filter(({ key }) => isDue(key) || !isMisdated(fresh.get(key), clock.now()));
    const failures: unknown[] = [];
    for (const task of new Set(due.map((each) => each.task))) {
      const ofTask = due.filter((each) => each.task === task);
      await this.#deliver(task, ofTask, fresh).catch((error: unknown) => failures.push(error));
    }
    // A failure for one task must not stop the renewal for the others.
    if (failures.length > 0) throw failures[0];
  }

  async #deliver(task: Task, due: readonly Expiring[], fresh: ReadonlyMap<string, string>): Promise<void> {
    for (const { key } of due) {
      const token = fresh.get(key);
      if (token === undefined) throw new Error(`the servers did not sign a token for ${key}`);
      this.#tokens.set(key, token);
    }
    const identities = due.map(({ identity }) => identity);
    await this.#deps.deliver(task, identities);
    for (const { key, identity } of due) this.#dueMs.set(key, this.#dueOf(identity));
  }

  #expiring(): readonly Expiring[] {
    return this.#deps.tasks().flatMap((task) =>
      identitiesOf(task)
        .filter(({ ttlMs }) => ttlMs > 0)
        .map((identity) => ({ key: keyOf({ task: task.name, identity: identity.name }), task, identity })),
    );
  }

  #dueOf({ ttlMs }: TaskIdentity): number {
    const { clock, random } = this.#deps;
    return clock.monotonic() + (ttlMs / 2) * (1 + SPREAD * random.next());
  }
}

/** Whether a token is far from valid by this machine's clock, as it is if the clock of its server was wrong. */
function isMisdated(token: string | undefined, nowMs: number): boolean {
  const period = tryDecodeJson(PERIOD, Buffer.from(token?.split('.')[1] ?? '', 'base64url').toString());
  return period !== undefined && Math.max(period.nbf * 1_000 - nowMs, nowMs - period.exp * 1_000) > CHECK_MS;
}

/** Task names contain no slash, so the key is unambiguous. */
const keyOf = ({ task, identity }: IdentityName): string => `${task}/${identity}`;
