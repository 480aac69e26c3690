import {
  Backoff,
  Deferred,
  noMetrics,
  silentLogger,
  SystemClock,
  SystemRandom,
  type Clock,
  type Logger,
  type Metrics,
  type Random,
  type Timer,
} from '@steppe/runtime';
import { onAbort, TokenBucket } from '@steppe/runtime/internal';
import { AsyncResource } from 'node:async_hooks';
import { describeThrown } from './describe-thrown.js';
import { poolFull, timedOut } from './errors.js';
import { WORK_POOL_METRICS } from './metrics.js';
import { ON_ACCEPTED, type ItemOptions, type WorkPoolOptions } from './options.js';
import { WaitingLine } from './waiting-line.js';
import { WorkAttempt } from './work-attempt.js';
import { WorkQueue, type Ticket } from './work-queue.js';

/** Numbers of items. */
export interface WorkCounts {
  /** Waiting for a worker, for the rate limit, or for an earlier item with their key. */
  readonly queued: number;
  readonly running: number;
  /** Waiting out the delay before a retry. */
  readonly delayed: number;
  readonly completed: number;
  /** Rejected after they were accepted, which includes those that were canceled. */
  readonly failed: number;
  /** Waiting for room in `submitWork`, and not yet accepted. Absent if there are none. */
  readonly waiting?: number;
}

interface Item<Payload, Result> {
  readonly payload: Payload;
  /** The async context of the caller. A worker's own is that of whoever created it. */
  readonly scope: AsyncResource;
  readonly retries: number;
  readonly timeoutMs: number;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
  attempts: number;
  /** A rejected item keeps its worker and key until its handler has ended. */
  isRejected: boolean;
  running: WorkAttempt<Result> | undefined;
  backoff: Backoff | undefined;
  delay: Timer | undefined;
  /** Stops following the caller's signal. */
  unsubscribe: (() => void) | undefined;
}

type Work<Payload, Result> = Ticket<Item<Payload, Result>>;

const DEFAULTS = { backoffMs: 100, maxBackoffMs: 30_000, abortGraceMs: 5_000 };
const NO_LIMIT = Number.POSITIVE_INFINITY;

/** Follows the items of a pool from their submission, through attempts and retries, to their results. */
export class WorkItems<Payload, Result> {
  readonly #options: WorkPoolOptions<Payload, Result>;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #queue: WorkQueue<Item<Payload, Result>>;
  readonly #pending = new Set<Work<Payload, Result>>();
  readonly #line = new WaitingLine();
  readonly #counts = { running: 0, delayed: 0, completed: 0, failed: 0 };
  readonly #onReady: () => void;
  readonly #bucket: TokenBucket | undefined;
  /** Runs while items wait for the rate limit. */
  #refill: Timer | undefined;
  #hasObserverFailed = false;
  #idle: Deferred<void> | undefined;

  /** @param onReady - called whenever one more item can start */
  constructor(options: WorkPoolOptions<Payload, Result>, onReady: () => void) {
    this.#options = options;
    this.#clock = options.clock ?? new SystemClock();
    this.#random = options.random ?? new SystemRandom();
    this.#logger = options.logger ?? silentLogger;
    this.#metrics = options.metrics ?? noMetrics;
    this.#queue = new WorkQueue(onReady);
    this.#onReady = onReady;
    const { rateLimit } = options;
    this.#bucket = rateLimit && new TokenBucket({ ...rateLimit, burst: rateLimit.burst ?? 1 }, this.#clock);
  }

  get running(): number {
    return this.#counts.running;
  }

  /** Whether an item can start now. If only the rate limit prevents it, `onReady` is called when that ends. */
  mayStart(): boolean {
    if (!this.#queue.hasReady) return false;
    const delayMs = this.#bucket?.delayMs() ?? 0;
    if (delayMs === 0) return true;
    this.#refill ??= this.#clock.setTimer(Math.ceil(delayMs), () => {
      this.#refill = undefined;
      this.#onReady();
    });
    return false;
  }

  counts(): WorkCounts {
    const { running, delayed } = this.#counts;
    const waiting = this.#line.length;
    return { queued: this.#pending.size - running - delayed, ...this.#counts, ...(waiting > 0 && { waiting }) };
  }

  /** @throws WORK_POOL_FULL, or the reason of an aborted signal */
  add(
    payload: Payload,
    options: ItemOptions,
    { resolve, reject }: Pick<Item<Payload, Result>, 'resolve' | 'reject'>,
  ): void {
    const { priority = 0, key, signal, retries, timeoutMs, [ON_ACCEPTED]: onAccepted } = options;
    const pool = this.#options;
    signal?.throwIfAborted();
    if (this.#pending.size >= (pool.maxPending ?? NO_LIMIT)) {
      if (onAccepted === undefined) throw poolFull(this.#pending.size);
      this.#line.join(() => this.add(payload, options, { resolve, reject }), reject, signal);
      return;
    }
    const item: Item<Payload, Result> = {
      payload,
      scope: new AsyncResource('WorkPoolItem'),
      retries: retries ?? pool.retries ?? 0,
      timeoutMs: timeoutMs ?? pool.timeoutMs ?? NO_LIMIT,
      resolve,
      reject,
      attempts: 0,
      isRejected: false,
      running: undefined,
      backoff: undefined,
      delay: undefined,
      unsubscribe: undefined,
    };
    const work = this.#queue.add(item, priority, key);
    this.#pending.add(work);
    onAccepted?.();
    if (signal !== undefined) item.unsubscribe = onAbort(signal, (reason) => this.#cancel(work, reason));
    this.#reportPending();
  }

  /** Makes one attempt at the next item; `undefined` if none can start. Never rejects. */
  attemptNext(): Promise<void> | undefined {
    const work = this.#queue.take();
    if (work === undefined) return undefined;
    if (this.#bucket !== undefined) {
      this.#bucket.charge(1);
      // The timer wakes only one worker, so each wakes the next.
      if (this.#queue.hasReady) this.#onReady();
    }
    return work.item.scope.runInAsyncScope(() => this.#attempt(work));
  }

  refuseWaiting(reason: unknown): void {
    this.#line.rejectAll(reason);
  }

  cancelAll(reason: unknown): void {
    for (const work of this.#pending) this.#cancel(work, reason);
  }

  async idle(): Promise<void> {
    if (this.#pending.size > 0) await (this.#idle ??= new Deferred()).promise;
  }

  async #attempt(work: Work<Payload, Result>): Promise<void> {
    const { item } = work;
    const clock = this.#clock;
    const attempt = new WorkAttempt<Result>();
    item.running = attempt;
    item.attempts += 1;
    this.#counts.running += 1;
    const startedMs = clock.monotonic();
    const timeout = item.timeoutMs === NO_LIMIT ? undefined : clock.setTimer(item.timeoutMs, () => this.#timeOut(item));
    const outcome = await attempt.run(item.attempts, (context) => this.#options.handle(item.payload, context));
    timeout?.cancel();
    this.#observe(() => {
      this.#metrics.addSample(WORK_POOL_METRICS.attempt, clock.monotonic() - startedMs, { outcome: outcome.kind });
      if (outcome.kind === 'abandoned') {
        this.#logger.warn('abandoned a handler that ignores its signal', { reason: describeThrown(outcome.error) });
      }
    });
    if (outcome.kind === 'completed') item.resolve(outcome.result);
    else if (outcome.kind === 'failed') this.#rejectUnlessRetried(item, outcome.error);
    item.running = undefined;
    this.#counts.running -= 1;
    if (outcome.kind === 'completed' || item.isRejected) this.#remove(work);
    else this.#retry(work, outcome.error);
  }

  #timeOut(item: Item<Payload, Result>): void {
    const error = timedOut(item.timeoutMs);
    if (this.#abort(item, error)) this.#rejectUnlessRetried(item, error);
  }

  #abort({ running }: Item<Payload, Result>, error: unknown): boolean {
    return running?.abort(error, this.#clock, this.#options.abortGraceMs ?? DEFAULTS.abortGraceMs) === true;
  }

  #rejectUnlessRetried(item: Item<Payload, Result>, error: unknown): void {
    if (item.isRejected) return;
    try {
      const isRetried: unknown =
        item.attempts <= item.retries && (this.#options.shouldRetry?.(error, item.payload) ?? true);
      // The item fails below, so the rejection of an asynchronous function must not end the process too.
      if (isRetried instanceof Promise) isRetried.catch(() => undefined);
      if (typeof isRetried !== 'boolean') throw new TypeError('shouldRetry must return a boolean', { cause: error });
      if (!isRetried) rejectItem(item, error);
    } catch (thrown) {
      rejectItem(item, thrown);
    }
  }

  #retry(work: Work<Payload, Result>, error: unknown): void {
    const { item } = work;
    const { backoffMs = DEFAULTS.backoffMs, maxBackoffMs = DEFAULTS.maxBackoffMs } = this.#options;
    item.backoff ??= new Backoff({ baseMs: backoffMs, maxMs: maxBackoffMs }, this.#random);
    const delayMs = item.backoff.next();
    this.#observe(() =>
      this.#logger.warn('attempt failed, retrying', {
        attempt: item.attempts,
        delay_ms: Math.round(delayMs),
        error: describeThrown(error),
      }),
    );
    this.#counts.delayed += 1;
    item.delay = this.#clock.setTimer(delayMs, () => {
      this.#endDelay(item);
      this.#queue.offer(work);
    });
  }

  #endDelay(item: Item<Payload, Result>): void {
    if (item.delay === undefined) return;
    item.delay.cancel();
    item.delay = undefined;
    this.#counts.delayed -= 1;
  }

  #cancel(work: Work<Payload, Result>, reason: unknown): void {
    const { item } = work;
    rejectItem(item, reason);
    if (item.running === undefined) this.#remove(work);
    else item.scope.runInAsyncScope(() => this.#abort(item, reason));
  }

  #remove(work: Work<Payload, Result>): void {
    const { item } = work;
    this.#endDelay(item);
    this.#queue.remove(work);
    this.#pending.delete(work);
    item.unsubscribe?.();
    this.#counts[item.isRejected ? 'failed' : 'completed'] += 1;
    // At once, so that no newcomer takes the place, and the pool is not idle in between.
    this.#line.admitOne();
    this.#reportPending();
    if (this.#pending.size > 0) return;
    this.#refill?.cancel();
    this.#refill = undefined;
    this.#idle?.resolve();
    this.#idle = undefined;
  }

  #reportPending(): void {
    this.#observe(() => this.#metrics.setGauge(WORK_POOL_METRICS.pending, this.#pending.size));
  }

  /** A logger or metrics that throw must neither lose an item nor end the process. */
  #observe(report: () => void): void {
    try {
      report();
    } catch (error) {
      if (this.#hasObserverFailed) return;
      this.#hasObserverFailed = true;
      process.emitWarning(
        `the logger or the metrics of a work pool failed: ${describeThrown(error)}`,
        'WorkPoolWarning',
      );
    }
  }
}

function rejectItem<Payload, Result>(item: Item<Payload, Result>, error: unknown): void {
  item.isRejected = true;
  item.reject(error);
}
