import type { Evaluation } from '@steppe/domain';
import { noMetrics, type Clock, type Metrics, type Random, type Timer } from '@steppe/runtime';
import { schedulerError } from '../errors.js';
import { SCHEDULER_METRICS } from '../metrics.js';
import { Deadlines } from './deadlines.js';
import { DelayQueue } from './delay-queue.js';
import type { Delivery, DequeueOptions, EvalSource } from './eval-source.js';
import { evaluationLabels } from './evaluation-labels.js';
import { BUSY_MS, FRESH_REQUEST_MS, LeaderWorkers } from './leader-workers.js';
import { OpeningNodes } from './opening-nodes.js';
import { PriorityHeap } from './priority-heap.js';

export interface EvalBrokerOptions {
  /** How long a worker may hold an evaluation, in milliseconds; default 60 000. */
  readonly nackTimeoutMs?: number;
  /** Deliveries after which an evaluation moves to {@link FAILED_QUEUE}; default 3. */
  readonly deliveryLimit?: number;
  /** Delay before the second delivery, in milliseconds; default 1 000. */
  readonly initialNackDelayMs?: number;
  /** Delay before later deliveries, multiplied by the number of deliveries after the first; default 20 000. */
  readonly subsequentNackDelayMs?: number;
}

export interface EvalBrokerDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Highest modify index of any evaluation of a job; default 0. */
  readonly jobEvalIndex?: (namespace: string, jobId: string) => number;
  /** Default: none. */
  readonly metrics?: Metrics;
}

/** Number of evaluations in each state. */
export interface BrokerStats {
  readonly ready: number;
  readonly unacked: number;
  readonly pending: number;
  readonly waiting: number;
  readonly cancelable: number;
  readonly byType: ReadonlyMap<string, { readonly ready: number; readonly unacked: number }>;
}

/** Queue for evaluations that reached the delivery limit. */
export const FAILED_QUEUE = '_failed';

/** An evaluation in the broker that is not cancelable. */
interface Known {
  evaluation: Evaluation;
  deliveries: number;
  /** Current delivery; `undefined` while no worker holds the evaluation. */
  delivery: Unacked | undefined;
  /** When it was enqueued, by the clock's `monotonic()`. */
  readonly enqueuedAt: number;
  /** Whether it has waited for system jobs as long as it may. */
  isOverdue?: boolean;
}

interface Unacked {
  readonly token: string;
  readonly queue: string;
  /** By the clock's `monotonic()`. */
  readonly since: number;
}

interface Waiter {
  readonly types: readonly string[];
  readonly isStandby: boolean;
  /** By the clock's `monotonic()`. */
  readonly freshUntil: number;
  readonly finish: (delivery: Delivery | undefined) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * Evaluations waiting for workers, in the leader's memory. At most one evaluation per job is ready or with a worker;
 * the others are pending until it is acked, and then only the best of them becomes ready.
 *
 * An evaluation is in exactly one state: ready, unacked, pending, waiting or cancelable.
 */
export class EvalBroker implements EvalSource {
  /** @internal */
  readonly opening: OpeningNodes;
  readonly #options: Required<EvalBrokerOptions>;
  readonly #deps: EvalBrokerDeps;
  /** By type. */
  readonly #ready = new Map<string, PriorityHeap<Known>>();
  /** By id. */
  readonly #known = new Map<string, Known>();
  /**
   * Pending evaluations by namespace and job id, for jobs with an evaluation that is ready or with a worker;
   * `undefined` if none is pending. Two maps cost less than a combined key.
   */
  readonly #jobs = new Map<string, Map<string, PriorityHeap<Known> | undefined>>();
  /** Delivery timeouts, by evaluation id. */
  readonly #deadlines: Deadlines;
  #unackedCount = 0;
  /** Evaluations to enqueue again once their current delivery is acked, by delivery token. */
  readonly #requeued = new Map<string, Evaluation>();
  readonly #waiting: DelayQueue<Known>;
  readonly #waiters = new Set<Waiter>();
  readonly #onDidEnable = new Set<() => void>();
  readonly #onDidOvertake = new Set<() => void>();
  readonly #leaderWorkers: LeaderWorkers;
  #standbyTimer: Timer | undefined;
  #cancelable: Evaluation[] = [];
  #pendingCount = 0;
  #enabled = false;

  /** @throws RangeError for a negative timeout */
  constructor(options: EvalBrokerOptions, deps: EvalBrokerDeps) {
    this.#options = {
      nackTimeoutMs: 60_000,
      deliveryLimit: 3,
      initialNackDelayMs: 1_000,
      subsequentNackDelayMs: 20_000,
      ...options,
    };
    if (this.#options.nackTimeoutMs < 0) throw new RangeError('timeout cannot be negative');
    this.#deps = deps;
    this.opening = new OpeningNodes(deps.clock);
    this.#leaderWorkers = new LeaderWorkers(deps.clock);
    this.#waiting = new DelayQueue({
      clock: deps.clock,
      onDue: (known) => {
        // After a nack, the evaluation still holds its job's slot; a delayed one has yet to request it.
        if (known.deliveries === 0) this.#admitWhenDue(known);
        else this.#makeReady(known, known.evaluation.type);
      },
    });
    this.#deadlines = new Deadlines({
      clock: deps.clock,
      afterMs: this.#options.nackTimeoutMs,
      onOver: (evalId) => {
        const token = this.outstanding(evalId);
        if (token !== undefined) void this.nack(evalId, token);
      },
    });
  }

  get isEnabled(): boolean {
    return this.#enabled;
  }

  /** Only the leader's broker is enabled. Disabling drops all evaluations and rejects waiting dequeues. */
  setEnabled(enabled: boolean): void {
    if (this.#enabled && !enabled) this.#flush();
    this.#enabled = enabled;
    if (enabled) this.#onDidEnable.forEach((listener) => listener());
  }

  /** @returns a function that removes the listener */
  onDidEnable(listener: () => void): () => void {
    return listen(this.#onDidEnable, listener);
  }

  /** Called when evaluations become cancelable. @returns a function that removes the listener */
  onDidOvertake(listener: () => void): () => void {
    return listen(this.#onDidOvertake, listener);
  }

  /**
   * Adds an evaluation. One that the broker already has is ignored, unless `token` is its current delivery token: it is
   * then added again after an ack, and dropped after a nack. One that waits takes over a new `waitUntilMs`. Does nothing
   * while disabled.
   */
  enqueue(evaluation: Evaluation, token = ''): void {
    if (!this.#enabled) return;
    const before = this.#known.get(evaluation.id);
    if (before !== undefined) {
      if (token !== '' && before.delivery?.token === token) this.#requeued.set(token, evaluation);
      if (this.#waiting.has(before) && evaluation.waitUntilMs !== before.evaluation.waitUntilMs) {
        before.evaluation = evaluation;
        this.#waiting.push(before, 0);
      }
      return;
    }
    const enqueuedAt = this.#deps.clock.monotonic();
    const known: Known = { evaluation, deliveries: 0, delivery: undefined, enqueuedAt };
    this.#known.set(evaluation.id, known);
    if (evaluation.waitMs > 0) this.#waiting.push(known, evaluation.waitMs);
    else this.#admitWhenDue(known);
  }

  /** @param options.timeoutMs - waits indefinitely unless positive */
  dequeue(
    types: readonly string[],
    { timeoutMs, signal, isStandby = false, isRemote = false }: DequeueOptions,
  ): Promise<Delivery | undefined> {
    if (!this.#enabled) return Promise.reject(schedulerError('BROKER_DISABLED'));
    if (signal.aborted) return Promise.resolve(undefined);
    if (!isStandby) this.#leaderWorkers.didSee(types);
    const next = this.#deliverBest(types, isStandby);
    if (next !== undefined) return Promise.resolve(next);
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        timer?.cancel();
        this.#waiters.delete(waiter);
        signal.removeEventListener('abort', giveUp);
      };
      const waiter: Waiter = {
        types,
        isStandby,
        freshUntil: isRemote ? this.#deps.clock.monotonic() + FRESH_REQUEST_MS : Infinity,
        finish: (delivery) => {
          leave();
          resolve(delivery);
        },
        fail: (error) => {
          leave();
          reject(error);
        },
      };
      const giveUp = (): void => waiter.finish(undefined);
      const timer = timeoutMs > 0 ? this.#deps.clock.setTimer(timeoutMs, giveUp) : undefined;
      this.#waiters.add(waiter);
      if (isStandby) this.#offerLater();
      signal.addEventListener('abort', giveUp, { once: true });
    });
  }

  async ack(evalId: string, token: string): Promise<void> {
    const { evaluation, enqueuedAt } = this.#release(evalId, token);
    this.#measure(SCHEDULER_METRICS.responseTime, evaluation, enqueuedAt);
    this.#known.delete(evalId);
    this.#promote(evaluation);
    this.opening.ended(evaluation);
    if (this.#requeued.size === 0) return;
    const requeued = this.#requeued.get(token);
    this.#requeued.delete(token);
    if (requeued !== undefined) this.enqueue(requeued);
  }

  async nack(evalId: string, token: string): Promise<void> {
    const known = this.#release(evalId, token);
    this.#requeued.delete(token);
    const { deliveries } = known;
    const { deliveryLimit, initialNackDelayMs, subsequentNackDelayMs } = this.#options;
    if (deliveries >= deliveryLimit) {
      this.#makeReady(known, FAILED_QUEUE);
      return;
    }
    const delayMs = deliveries <= 1 ? initialNackDelayMs : (deliveries - 1) * subsequentNackDelayMs;
    this.#waiting.push(known, delayMs);
  }

  /** Current delivery token of an evaluation; `undefined` when no worker holds it. */
  outstanding(evalId: string): string | undefined {
    return this.#known.get(evalId)?.delivery?.token;
  }

  /** Restarts the holder's nack timer. @throws EVAL_NOT_OUTSTANDING, EVAL_TOKEN_MISMATCH */
  resetNackTimer(evalId: string, token: string): void {
    this.#mustHold(evalId, token);
    this.#deadlines.begin(evalId);
  }

  /** Stops the nack timer while the holder waits for the leader. @throws as {@link resetNackTimer} */
  pauseNackTimer(evalId: string, token: string): void {
    this.#mustHold(evalId, token);
    this.#deadlines.end(evalId);
  }

  /** Takes up to `count` evaluations that newer ones have made obsolete. */
  takeCancelable(count: number): readonly Evaluation[] {
    const taken = this.#cancelable.slice(0, count);
    this.#cancelable = this.#cancelable.slice(count);
    return taken;
  }

  stats(): BrokerStats {
    const byType = new Map<string, { ready: number; unacked: number }>();
    const of = (type: string) => {
      const counts = byType.get(type) ?? { ready: 0, unacked: 0 };
      byType.set(type, counts);
      return counts;
    };
    let ready = 0;
    for (const [type, heap] of this.#ready) {
      of(type).ready = heap.size;
      ready += heap.size;
    }
    for (const { delivery } of this.#known.values()) if (delivery !== undefined) of(delivery.queue).unacked += 1;
    return {
      ready,
      unacked: this.#unackedCount,
      pending: this.#pendingCount,
      waiting: this.#waiting.size,
      cancelable: this.#cancelable.length,
      byType,
    };
  }

  #flush(): void {
    this.#deadlines.clear();
    this.#standbyTimer?.cancel();
    this.#standbyTimer = undefined;
    for (const waiter of this.#waiters) waiter.fail(schedulerError('BROKER_DISABLED'));
    for (const held of [this.#ready, this.#known, this.#jobs, this.#requeued]) held.clear();
    this.#waiting.clear();
    this.opening.clear();
    this.#cancelable = [];
    this.#pendingCount = 0;
    this.#unackedCount = 0;
  }

  /** Also after its delay, because the scheduler decides by the wall clock whether the time has come. */
  #admitWhenDue(known: Known): void {
    const { waitMs, waitUntilMs } = known.evaluation;
    const leftMs = waitMs > 0 ? 0 : waitUntilMs - this.#deps.clock.now();
    if (leftMs > 0) this.#waiting.push(known, Math.ceil(leftMs));
    else this.#admit(known);
  }

  /** Gives an evaluation its job's slot, or queues it for the slot. */
  #admit(known: Known): void {
    const { namespace, jobId, type, status, priority, modifyIndex } = known.evaluation;
    let jobs = this.#jobs.get(namespace);
    if (jobs === undefined) this.#jobs.set(namespace, (jobs = new Map()));
    let heap = jobs.get(jobId);
    if (heap === undefined) {
      const isFree = !jobs.has(jobId);
      heap = isFree ? undefined : new PriorityHeap();
      jobs.set(jobId, heap);
    }
    if (heap === undefined) {
      this.#makeReady(known, type);
      return;
    }
    // Among equal priorities the newest goes first, because it has the latest information.
    // A blocked one goes last, because the evaluation in progress may cancel it.
    heap.push(known, status === 'blocked' ? 0 : -priority, -modifyIndex);
    this.#pendingCount += 1;
  }

  /** Gives the job's slot to its best pending evaluation and makes the others cancelable. */
  #promote({ namespace, jobId }: Evaluation): void {
    const jobs = this.#jobs.get(namespace);
    const heap = jobs?.get(jobId);
    jobs?.delete(jobId);
    const best = heap?.pop();
    if (heap === undefined || best === undefined) return;
    this.#pendingCount -= heap.size + 1;
    for (const { evaluation } of heap.values()) {
      this.#known.delete(evaluation.id);
      this.#cancelable.push(evaluation);
    }
    if (heap.size > 0) for (const listener of this.#onDidOvertake) listener();
    this.#admit(best);
  }

  /** Sets an evaluation aside while the system jobs of new nodes go first. @returns whether it has */
  #yields(known: Known, queue: string): boolean {
    if (known.isOverdue === true || !this.opening.holds(known.evaluation)) return false;
    this.opening.onceChanged((isOverdue) => {
      known.isOverdue = isOverdue;
      if (this.#known.get(known.evaluation.id) === known) this.#makeReady(known, queue);
    });
    return true;
  }

  #makeReady(known: Known, queue: string): void {
    if (this.#yields(known, queue)) return;
    for (const waiter of this.#waiters) {
      if (waiter.isStandby || !waiter.types.includes(queue)) continue;
      this.#leaderWorkers.didSee(waiter.types);
      waiter.finish(this.#deliver(known, queue));
      return;
    }
    let heap = this.#ready.get(queue);
    if (heap === undefined) this.#ready.set(queue, (heap = new PriorityHeap()));
    const { priority, createIndex } = known.evaluation;
    heap.push(known, -priority, createIndex);
    if (this.#leaderWorkers.areBusy(queue, known.enqueuedAt)) this.#offerToStandby();
    else this.#offerLater();
  }

  #offerToStandby(): void {
    for (const waiter of this.#waiters) {
      if (!waiter.isStandby) continue;
      const isStale = this.#deps.clock.monotonic() > waiter.freshUntil;
      const delivery = isStale ? undefined : this.#deliverBest(waiter.types, true);
      if (isStale || delivery !== undefined) waiter.finish(delivery);
    }
    this.#offerLater();
  }

  #offerLater(): void {
    if (this.#standbyTimer !== undefined) return;
    const hasWork = ({ isStandby, types }: Waiter): boolean =>
      isStandby && types.some((type) => this.#ready.get(type)?.peek() !== undefined);
    if (![...this.#waiters].some(hasWork)) return;
    this.#standbyTimer = this.#deps.clock.setTimer(BUSY_MS, () => {
      this.#standbyTimer = undefined;
      this.#offerToStandby();
    });
  }

  #deliverBest(types: readonly string[], isStandby: boolean): Delivery | undefined {
    const isOffered = (type: string): boolean =>
      this.#leaderWorkers.areBusy(type, this.#ready.get(type)?.peek()?.enqueuedAt ?? Infinity);
    const offered = isStandby ? types.filter(isOffered) : types;
    let best = this.#takeBest(offered);
    while (best !== undefined && this.#yields(best.known, best.queue)) best = this.#takeBest(offered);
    return best && this.#deliver(best.known, best.queue);
  }

  /**
   * Dequeues from the queue whose head has the highest priority. Ties are broken at random, so that no queue starves.
   */
  #takeBest(types: readonly string[]): { readonly known: Known; readonly queue: string } | undefined {
    let best: string[] = [];
    let priority = Number.NEGATIVE_INFINITY;
    for (const type of types) {
      const head = this.#ready.get(type)?.peek()?.evaluation;
      if (head === undefined || head.priority < priority) continue;
      if (head.priority > priority) best = [];
      priority = head.priority;
      best.push(type);
    }
    const queue = best.length > 1 ? best[Math.floor(this.#deps.random.next() * best.length)] : best[0];
    const known = queue === undefined ? undefined : this.#ready.get(queue)?.pop();
    return queue === undefined || known === undefined ? undefined : { known, queue };
  }

  #deliver(known: Known, queue: string): Delivery {
    const { evaluation } = known;
    const token = this.#deps.random.uuid();
    known.delivery = { token, queue, since: this.#deps.clock.monotonic() };
    known.deliveries += 1;
    this.opening.began(evaluation);
    if (known.deliveries === 1) this.#measure(SCHEDULER_METRICS.waitTime, evaluation, known.enqueuedAt);
    this.#unackedCount += 1;
    this.#deadlines.begin(evaluation.id);
    const jobIndex = this.#deps.jobEvalIndex?.(evaluation.namespace, evaluation.jobId) ?? 0;
    return { evaluation, token, waitIndex: Math.max(evaluation.modifyIndex, jobIndex) };
  }

  /** Ends a delivery. @throws EVAL_NOT_FOUND, EVAL_TOKEN_MISMATCH */
  #release(evalId: string, token: string): Known {
    const known = this.#known.get(evalId);
    if (known?.delivery === undefined) throw schedulerError('EVAL_NOT_FOUND');
    if (known.delivery.token !== token) {
      throw schedulerError('EVAL_TOKEN_MISMATCH', 'Token does not match for Evaluation ID');
    }
    this.#measure(SCHEDULER_METRICS.processTime, known.evaluation, known.delivery.since);
    known.delivery = undefined;
    this.#unackedCount -= 1;
    this.#deadlines.end(evalId);
    return known;
  }

  #measure(name: string, evaluation: Evaluation, since: number): void {
    const { clock, metrics = noMetrics } = this.#deps;
    metrics.addSample(name, clock.monotonic() - since, evaluationLabels(evaluation));
  }

  /** @throws EVAL_NOT_OUTSTANDING, EVAL_TOKEN_MISMATCH */
  #mustHold(evalId: string, token: string): void {
    const held = this.outstanding(evalId);
    if (held === undefined) throw schedulerError('EVAL_NOT_OUTSTANDING');
    if (held !== token) throw schedulerError('EVAL_TOKEN_MISMATCH');
  }
}

function listen(listeners: Set<() => void>, listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
