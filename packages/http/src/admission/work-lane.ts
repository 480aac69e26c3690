import type { Clock, Timer } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import { apiError } from '../errors/api-error.js';
import { AGENT_STOPPING } from '../request/request-signals.js';
import { Floods } from './floods.js';
import type { Sender } from './sender.js';
import { TurnQueue, type Queued } from './turn-queue.js';

export interface WorkLimits {
  /** Requests that run at once; 0 admits everything. */
  readonly concurrent: number;
  /** Requests of one account that may wait for any time. */
  readonly queued: number;
  /** How long the requests of a sender that floods the server may wait. */
  readonly maxWaitMs: number;
}

export interface WorkLaneDeps {
  readonly limits: () => WorkLimits;
  /** Whether requests have used up their time in this turn of the event loop. */
  readonly isTurnOver: () => boolean;
  /** Resolves when there is time to start or refuse one request. */
  readonly nextSlice: (lane: 'queued' | 'long') => Promise<void>;
  /** Returns a function that tells which part of the time since then the event loop has been busy. */
  readonly measureLoad: () => () => number;
  readonly onRefusal: (sender: Sender) => void;
  readonly clock: Clock;
}

export interface Work extends Queued {
  /** Its signal aborts when the caller has left, or has got the reply. */
  readonly call: { readonly signal: AbortSignal };
  readonly isForwarded: boolean;
  /** Whether it counts as running until it ends. Otherwise it only waits for its start. */
  readonly isCounted: boolean;
  /** Ends its wait; with an error if it must not run. */
  wake?: (refusal?: Error) => void;
}

/** A request that runs longer waits for something else than this server, such as a storage plugin. */
const MAX_COUNTED_MS = 5_000;
/** Below this load, the same is assumed of all, and no request has to wait for them. */
const BUSY = 0.5;
/** The part of `maxWaitMs` from which a wait is long. */
const LONG_WAIT = 1 / 4;
const SWEEP_MS = 250;

/**
 * Admits the reads or the writes of a server. A burst only waits, however long it takes. Requests are refused once a
 * sender floods: it still sends while its requests wait long, and the queue is full or its callers give up.
 */
export class WorkLane {
  readonly #deps: WorkLaneDeps;
  readonly #queue = new TurnQueue<Work>();
  readonly #floods = new Floods();
  #sweeper: Timer | undefined;
  #load: () => number = () => 1;
  /** During the last sweep, while requests wait. */
  #isIdle = false;
  #isAdmitting = false;

  constructor(deps: WorkLaneDeps) {
    this.#deps = deps;
  }

  /** Returns a promise only if the request has to wait. @throws SERVER_BUSY, also if its caller has left */
  enter(work: Work): Promise<void> | undefined {
    const queue = this.#queue;
    const { limits, isTurnOver, clock } = this.#deps;
    if (queue.waiting === 0 && queue.runningCount < limits().concurrent && !isTurnOver()) return this.#start(work);
    work.sinceMs = clock.monotonic();
    if (this.#isTooMuch(work.sender, work.sinceMs)) throw this.#refusal(work.sender);
    queue.wait(work);
    this.#startSweeps();
    void this.#admitWaiting();
    return new Promise((resolve, reject) => {
      work.wake = (refusal) => (refusal === undefined ? resolve() : reject(refusal));
    });
  }

  leave(work: Work): void {
    if (!this.#queue.isRunning(work)) return;
    this.#queue.remove(work);
    if (this.#queue.waiting > 0) void this.#admitWaiting();
  }

  /** Keeps the turn while a large reply is sent. */
  leaveWhenSent(work: Work): void {
    if (work.call.signal.aborted) this.leave(work);
    else if (this.#queue.isRunning(work)) onAbort(work.call.signal, () => this.leave(work));
  }

  isFlooding(sender: Sender): boolean {
    return this.#floods.has(sender, this.#deps.clock.monotonic());
  }

  /** For long enough that a request which arrives now can still be refused when it has waited too long. */
  noteFlood(sender: Sender): void {
    this.#floods.add(sender, this.#deps.clock.monotonic() + 2 * this.#deps.limits().maxWaitMs);
  }

  #start(work: Work): undefined {
    if (!work.isCounted) return;
    work.sinceMs = this.#deps.clock.monotonic();
    this.#queue.run(work);
  }

  #isTooMuch(sender: Sender, nowMs: number): boolean {
    const { queued, maxWaitMs } = this.#deps.limits();
    const waitedMs = nowMs - (this.#queue.oldestOf(sender)?.sinceMs ?? nowMs);
    const isFull = waitedMs > maxWaitMs && this.#queue.waitingOf(sender) >= queued;
    if (isFull || this.#floods.areGivingUp(sender)) this.noteFlood(sender);
    return waitedMs > maxWaitMs * LONG_WAIT && this.isFlooding(sender);
  }

  #refusal(sender: Sender): Error {
    this.noteFlood(sender);
    this.#deps.onRefusal(sender);
    return apiError('SERVER_BUSY');
  }

  /** Starts one request in each slice, so that the time that it takes is counted before the next one starts. */
  async #admitWaiting(): Promise<void> {
    if (this.#isAdmitting) return;
    this.#isAdmitting = true;
    while (this.#next() !== undefined) {
      await this.#deps.nextSlice('queued');
      let work = this.#next();
      while (work !== undefined && this.#dropIfLeft(work)) work = this.#next();
      if (work === undefined) break;
      this.#endWait(work);
      this.#start(work);
      this.#queue.sendBack(work.sender);
    }
    this.#isAdmitting = false;
  }

  #next(): Work | undefined {
    const limit = this.#isIdle ? 0 : this.#deps.limits().concurrent;
    return this.#queue.next(limit || Number.POSITIVE_INFINITY);
  }

  #endWait(work: Work, refusal?: Error): void {
    this.#queue.remove(work);
    // A thousand refusals in one turn could cost this server, or the follower that passes them on, its lease.
    if (refusal === undefined) work.wake?.();
    else void this.#deps.nextSlice('long').then(() => work.wake?.(refusal));
    if (this.#queue.waiting > 0) return;
    this.#floods.forgetGaveUp();
    this.#isIdle = false;
    this.#sweeper?.cancel();
    this.#sweeper = undefined;
  }

  #dropIfLeft(work: Work): boolean {
    const { signal } = work.call;
    if (!signal.aborted || signal.reason === AGENT_STOPPING) return false;
    const { clock, limits } = this.#deps;
    if (clock.monotonic() - work.sinceMs > limits().maxWaitMs * LONG_WAIT) this.#floods.noteGaveUp(work.sender);
    this.#endWait(work, apiError('SERVER_BUSY'));
    return true;
  }

  #startSweeps(): void {
    if (this.#sweeper !== undefined) return;
    this.#load = this.#deps.measureLoad();
    this.#sweeper = this.#deps.clock.setTicker(SWEEP_MS, () => this.#sweep());
  }

  #sweep(): void {
    const nowMs = this.#deps.clock.monotonic();
    const { maxWaitMs } = this.#deps.limits();
    this.#floods.age();
    // A follower that holds a flood back is idle because the leader is not.
    this.#isIdle = this.#load() < BUSY && ![...this.#queue.running].some(({ isForwarded }) => isForwarded);
    this.#load = this.#deps.measureLoad();
    for (const work of this.#queue.running) {
      if (nowMs - work.sinceMs >= MAX_COUNTED_MS) this.#queue.remove(work);
    }
    for (const work of this.#queue.allWaiting()) {
      if (this.#dropIfLeft(work) || nowMs - work.sinceMs <= maxWaitMs) continue;
      if (this.isFlooding(work.sender)) this.#endWait(work, this.#refusal(work.sender));
    }
    void this.#admitWaiting();
  }
}
