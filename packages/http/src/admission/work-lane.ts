import type { Clock, Timer } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import { apiError } from '../errors/api-error.js';
import type { ApiCall } from '../request/api-call.js';
import { AGENT_STOPPING } from '../request/request-signals.js';
import { Floods } from './floods.js';
import type { Sender } from './sender.js';
import { TurnQueue, type Queued } from './turn-queue.js';

export interface WorkLimits {
  /** How many requests may run at once. The value 0 turns the limit off. */
  readonly concurrent: number;
  /** How many requests of one account may wait without a time limit. */
  readonly queued: number;
  /** How long the requests of a sender that floods the server may wait. */
  readonly maxWaitMs: number;
}

export interface WorkLaneDeps {
  readonly kind: 'read' | 'write';
  readonly limits: () => WorkLimits;
  /** Whether requests have used up their time in this turn of the event loop. */
  readonly isTurnOver: () => boolean;
  /** Resolves when there is time to start one request. */
  readonly nextSlice: () => Promise<void>;
  /** Starts a measurement. The returned function gives the utilization of the event loop since then, from 0 to 1. */
  readonly measureLoad: () => () => number;
  readonly onRefusal: (sender: Sender) => void;
  readonly clock: Clock;
}

export interface Work extends Queued {
  /** The signal aborts when the caller has disconnected, or has received the reply. */
  readonly call: Pick<ApiCall, 'signal' | 'forwardedBy' | 'heldBack'>;
  readonly isForwarded: boolean;
  /** Whether the request counts against `concurrent` until it ends. Otherwise it only waits for its start. */
  readonly isCounted: boolean;
  /** Ends the request's wait. With an error, the request is refused. */
  wake?: (refusal?: Error) => void;
}

/**
 * A request stops counting after this time, because it must be waiting for something else, such as a storage plugin.
 */
const MAX_COUNTED_MS = 5_000;
/** Below this utilization of the event loop, the running requests are only waiting, so `concurrent` is not applied. */
const BUSY_UTILIZATION = 0.5;
/** A wait counts as long from this fraction of `maxWaitMs`. */
const LONG_WAIT_FRACTION = 1 / 4;
/**
 * A flood gets these fractions of `concurrent`. Large lists that share the time would all be late, and large commits
 * make long turns of the event loop, of which every other request needs several.
 */
const FLOODING_FRACTIONS = { read: 1 / 8, write: 1 / 4 };
/** A flood gets this fraction of `queued`. */
const FLOODING_QUEUE_FRACTION = 1 / 8;
/** While requests wait, the lane checks their age and measures the load at this interval. */
const SWEEP_MS = 250;
/** Shared, because creating an error takes longer than the rest of a refusal. */
const BUSY: Error = apiError('SERVER_BUSY');

/**
 * Admits either the reads or the writes of a server. Requests are refused only once their sender floods the server.
 * The writes of a burst wait, however long that takes: their sender floods only if it keeps sending while they have
 * waited long, and either its queue is full or its callers give up. Reads can be repeated, so their sender also floods
 * if many of them wait, and one has waited long.
 */
export class WorkLane {
  /** The number of forwarded requests that await their reply without being counted. */
  passedOn = 0;
  readonly #deps: WorkLaneDeps;
  readonly #queue = new TurnQueue<Work>();
  readonly #floods = new Floods();
  #sweeper: Timer | undefined;
  #load: () => number = () => 1;
  /** Whether the last sweep found the event loop idle. It is reset when the queue is empty. */
  #isIdle = false;
  #isAdmitting = false;

  constructor(deps: WorkLaneDeps) {
    this.#deps = deps;
  }

  /** Returns a promise only if the request has to wait. @throws SERVER_BUSY, also if its caller has disconnected */
  enter(work: Work): Promise<void> | undefined {
    const queue = this.#queue;
    const { limits, isTurnOver, clock } = this.#deps;
    const hasRoom = queue.runningCount < limits().concurrent && !this.#isHeld(work, queue.runningCount);
    if (queue.waiting === 0 && hasRoom && !isTurnOver()) return this.#start(work);
    work.sinceMs = clock.monotonic();
    this.#floods.noteHeldBack(work.sender, work.call);
    if (this.#mustRefuse(work.sender, work.sinceMs)) throw this.#refusal(work.sender);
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

  /** The number of waiting requests of the sender's account. */
  waitingOf(sender: Sender): number {
    return this.#queue.waitingOf(sender);
  }

  isFlooding(sender: Sender): boolean {
    return this.#floods.has(sender, this.#deps.clock.monotonic());
  }

  /**
   * Marks a sender as flooding for twice `maxWaitMs`, so that the mark outlasts the wait of a request that arrives now.
   */
  noteFlood(sender: Sender): void {
    this.#floods.add(sender, this.#deps.clock.monotonic() + 2 * this.#deps.limits().maxWaitMs);
  }

  #start(work: Work): undefined {
    if (!work.isCounted) return;
    work.sinceMs = this.#deps.clock.monotonic();
    this.#queue.run(work);
  }

  #mustRefuse(sender: Sender, nowMs: number): boolean {
    const { queued, maxWaitMs } = this.#deps.limits();
    const waitedMs = nowMs - (this.#queue.oldestOf(sender)?.sinceMs ?? nowMs);
    const hasWaitedLong = waitedMs > maxWaitMs * LONG_WAIT_FRACTION;
    // Each waiting request holds a connection, so a fast flood must be recognized before it has opened thousands.
    const isFull = hasWaitedLong && this.waitingOf(sender) + this.#floods.heldBackOf(sender) >= queued;
    if (isFull || this.#floods.hasManyAbandoned(sender)) this.noteFlood(sender);
    // A flood from many addresses has few requests at each, so their age alone would let it fill the queue again.
    return (hasWaitedLong || this.waitingOf(sender) >= queued * FLOODING_QUEUE_FRACTION) && this.isFlooding(sender);
  }

  #refusal(sender: Sender): Error {
    this.noteFlood(sender);
    this.#deps.onRefusal(sender);
    return BUSY;
  }

  /** Starts one request in each time slice, so that its CPU time is counted before the next one starts. */
  async #admitWaiting(): Promise<void> {
    if (this.#isAdmitting) return;
    this.#isAdmitting = true;
    while (this.#next() !== undefined) {
      await this.#deps.nextSlice();
      let work = this.#next();
      while (work !== undefined && this.#dropIfAbandoned(work)) work = this.#next();
      if (work === undefined) break;
      this.#endWait(work);
      this.#start(work);
      this.#queue.moveToBack(work.sender);
    }
    this.#isAdmitting = false;
  }

  #next(): Work | undefined {
    const limit = this.#isIdle ? 0 : this.#deps.limits().concurrent;
    if (limit === 0) return this.#queue.next(Number.POSITIVE_INFINITY, () => false);
    return this.#queue.next(limit, (work, running) => this.#isHeld(work, running));
  }

  /** @param running - the number of running requests of the sender's account */
  #isHeld({ sender }: Work, running: number): boolean {
    const { kind, limits } = this.#deps;
    return running >= limits().concurrent * FLOODING_FRACTIONS[kind] && this.isFlooding(sender);
  }

  #endWait(work: Work, refusal?: Error): void {
    this.#queue.remove(work);
    work.wake?.(refusal);
    if (this.#queue.waiting > 0) return;
    this.#floods.resetCounts();
    this.#isIdle = false;
    this.#sweeper?.cancel();
    this.#sweeper = undefined;
  }

  #dropIfAbandoned(work: Work): boolean {
    const { signal } = work.call;
    if (!signal.aborted || signal.reason === AGENT_STOPPING) return false;
    const { clock, limits } = this.#deps;
    if (clock.monotonic() - work.sinceMs > limits().maxWaitMs * LONG_WAIT_FRACTION)
      this.#floods.countAbandoned(work.sender);
    this.#endWait(work, BUSY);
    return true;
  }

  #startSweeps(): void {
    if (this.#sweeper !== undefined) return;
    this.#load = this.#deps.measureLoad();
    this.#sweeper = this.#deps.clock.setTicker(SWEEP_MS, () => this.#sweep());
  }

  #sweep(): void {
    const nowMs = this.#deps.clock.monotonic();
    const { concurrent, maxWaitMs } = this.#deps.limits();
    this.#floods.decay();
    // A follower that throttles a flood looks idle, although the leader is busy with the forwarded requests.
    this.#isIdle = this.#load() < BUSY_UTILIZATION && ![...this.#queue.running].some(({ isForwarded }) => isForwarded);
    this.#load = this.#deps.measureLoad();
    for (const work of this.#queue.running) {
      if (nowMs - work.sinceMs >= MAX_COUNTED_MS) this.#queue.remove(work);
    }
    for (const work of this.#queue.allWaiting()) {
      const waitedMs = nowMs - work.sinceMs;
      if (waitedMs <= maxWaitMs * LONG_WAIT_FRACTION || this.#dropIfAbandoned(work) || waitedMs <= maxWaitMs) continue;
      const hasManyReads = this.#deps.kind === 'read' && this.#queue.waitingOf(work.sender) > concurrent;
      if (hasManyReads || this.isFlooding(work.sender)) this.#endWait(work, this.#refusal(work.sender));
    }
    void this.#admitWaiting();
  }
}
