import { setImmediate } from 'node:timers/promises';
import { sleep, type Clock } from './clock.js';
import type { Steps } from './steps.js';
import { SystemClock } from './system-clock.js';

/**
 * Waiting work is queued in lanes, which get equal time. Thus, neither small replies (`short`), event streams (`live`),
 * requests that have yet to start (`queued`) nor the calls of nodes (`rpc`) wait for a thousand large lists (`long`).
 * Four lanes get extra time, which also slows down whatever outruns them: `rpc`, because those calls time out; `late`,
 * because that work fails if it falls further behind; `handshake`, because a TLS handshake may belong to a health
 * probe; and `refusal`, because the callers of a flood would give up before they are refused.
 */
export type SliceLane = 'short' | 'long' | 'live' | 'late' | 'rpc' | 'queued' | 'handshake' | 'refusal';

export interface SliceOptions {
  /** Read only once the work has turned out to be long, so it may be a getter that creates the signal. */
  readonly signal?: AbortSignal | undefined;
  /** Default: `short` for the first slice, then `long`. */
  readonly lane?: SliceLane;
  /** Whose work it is. Accounts take turns within a lane, however much work each has. */
  readonly account?: string;
}

/** While no work is waiting, new work runs at once for this long in each turn of the event loop. */
const AT_ONCE_MS = 3;
/** Time for all waiting work in each turn of the event loop. */
const TURN_MS = 8;
/**
 * Long work gets as much time as the work outside the slicer has taken, up to this much. With a fixed time, a flood of
 * writes would starve the lists of others, because it makes the turns long.
 */
const MAX_MATCHED_MS = 100;
/** Time that a lane gets in each turn before it competes with the others. */
const EXTRA_MS = [
  ['rpc', 24],
  ['late', 32],
  ['handshake', 24],
  ['refusal', 48],
] as const;
const SLICE_MS = 1;

interface Queue {
  /** By account, with the most recently served one last. No list is empty. */
  readonly waiting: Map<string, (() => void)[]>;
  /** In the current turn. */
  spentMs: number;
}

/**
 * Shares a few milliseconds of each turn of the event loop among any number of callers. With a `TimeSlicer` for each,
 * a turn would take as many slices as there are callers.
 */
export class SharedSlicer {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #nextTurn: () => Promise<void>;
  readonly #lanes: Readonly<Record<SliceLane, Queue>> = {
    short: { waiting: new Map(), spentMs: 0 },
    long: { waiting: new Map(), spentMs: 0 },
    live: { waiting: new Map(), spentMs: 0 },
    rpc: { waiting: new Map(), spentMs: 0 },
    late: { waiting: new Map(), spentMs: 0 },
    queued: { waiting: new Map(), spentMs: 0 },
    handshake: { waiting: new Map(), spentMs: 0 },
    refusal: { waiting: new Map(), spentMs: 0 },
  };
  /** The queues, beginning with those that had the least time in the last turn. */
  readonly #queues = Object.values(this.#lanes);
  /** End of the current slice; `undefined` if there was no work in this turn. */
  #endMs: number | undefined;

  constructor(clock: Pick<Clock, 'monotonic'>, nextTurn: () => Promise<void> = () => setImmediate()) {
    this.#clock = clock;
    this.#nextTurn = nextTurn;
  }

  /** A slicer whose turns are timers of a clock, so that it also works in simulated time. */
  static withTimers(clock: Clock): SharedSlicer {
    return new SharedSlicer(clock, () => sleep(clock, 0));
  }

  /** Whether the caller has to wait for {@link next} before it goes on. */
  get isOver(): boolean {
    const nowMs = this.#clock.monotonic();
    return nowMs >= (this.#endMs ?? this.#begin(nowMs));
  }

  /** Resolves when it is the caller's turn. What it does until it waits for a timer or I/O counts as its slice. */
  next(lane: SliceLane, account = ''): Promise<void> {
    if (this.#endMs === undefined) this.#begin(this.#clock.monotonic());
    const { waiting } = this.#lanes[lane];
    const own = waiting.get(account) ?? [];
    waiting.set(account, own);
    return new Promise((resolve) => own.push(resolve));
  }

  /**
   * Runs work in slices; synchronously if it fits into the current one.
   * @throws what the work throws, or the reason of the signal
   */
  run<T>(steps: Steps<T>, options: SliceOptions = {}): T | Promise<T> {
    const end = this.#advance(steps);
    return end === undefined ? this.#runLater(steps, options) : end.value;
  }

  async #runLater<T>(steps: Steps<T>, options: SliceOptions): Promise<T> {
    await this.next(options.lane ?? 'short', options.account);
    for (let end = this.#advance(steps); ; end = this.#advance(steps)) {
      if (end !== undefined) return end.value;
      await this.next(options.lane ?? 'long', options.account);
      // Throwing into the work runs its `finally` blocks.
      if (options.signal?.aborted === true) steps.throw(options.signal.reason);
    }
  }

  #advance<T>(steps: Steps<T>): IteratorReturnResult<T> | undefined {
    while (!this.isOver) {
      const step = steps.next();
      if (step.done === true) return step;
    }
    return undefined;
  }

  #begin(nowMs: number): number {
    this.#endMs = nowMs + AT_ONCE_MS;
    void this.#serve();
    return this.#endMs;
  }

  async #serve(): Promise<void> {
    do {
      const leftMs = this.#clock.monotonic();
      await this.#nextTurn();
      await this.#serveTurn(leftMs);
      // New work queues up behind the waiting work.
      this.#endMs = Number.NEGATIVE_INFINITY;
    } while (this.#nextQueue() !== undefined);
    this.#endMs = undefined;
  }

  /** @param leftMs - when the slicer last left the event loop to other work */
  async #serveTurn(leftMs: number): Promise<void> {
    const matchedMs = Math.min(MAX_MATCHED_MS, this.#clock.monotonic() - leftMs);
    for (const [lane, ms] of EXTRA_MS) await this.#serveAlone(this.#lanes[lane], ms);
    await this.#serveAlone(this.#lanes.long, matchedMs - TURN_MS);
    const endMs = this.#clock.monotonic() + TURN_MS;
    for (
      let queue = this.#nextQueue();
      queue !== undefined && this.#clock.monotonic() < endMs;
      queue = this.#nextQueue()
    ) {
      await this.#serveSlice(queue);
    }
    this.#queues.sort((a, b) => a.spentMs - b.spentMs);
    for (const queue of this.#queues) queue.spentMs = 0;
  }

  async #serveAlone(queue: Queue, ms: number): Promise<void> {
    while (queue.waiting.size > 0 && queue.spentMs < ms) await this.#serveSlice(queue);
    queue.spentMs = 0;
  }

  async #serveSlice(queue: Queue): Promise<void> {
    const startMs = this.#clock.monotonic();
    this.#endMs = startMs + SLICE_MS;
    const [[account, own] = ['', []]] = queue.waiting;
    own.shift()?.();
    queue.waiting.delete(account);
    if (own.length > 0) queue.waiting.set(account, own);
    await waitForMicrotasks();
    queue.spentMs += this.#clock.monotonic() - startMs;
  }

  /** The queue that has had the least time, among those with waiting work. */
  #nextQueue(): Queue | undefined {
    let least: Queue | undefined;
    for (const queue of this.#queues) {
      if (queue.waiting.size > 0 && (least === undefined || queue.spentMs < least.spentMs)) least = queue;
    }
    return least;
  }
}

/** When called from a microtask, resolves after all other microtasks, including those that they queue. */
export const waitForMicrotasks = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

/** The slicer for all requests. It belongs to the process, as the event loop does. */
export const REQUEST_SLICER = new SharedSlicer(new SystemClock());
