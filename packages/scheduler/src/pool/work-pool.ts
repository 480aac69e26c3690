import { BackgroundWork, onAbort } from '@steppe/runtime/internal';
import { bindMethods } from '@steppe/values/internal';
import { poolClosed } from './errors.js';
import {
  checkCloseOptions,
  checkPoolOptions,
  checkSize,
  checkWorkOptions,
  type WorkOptions,
  type WorkPoolOptions,
} from './options.js';
import { WorkItems, type WorkCounts } from './work-items.js';
import { WorkerGroup, type GroupWorker } from './worker-group.js';
import { WorkerLoop, type WorkerStatus } from './worker-loop.js';

export interface WorkPoolStatus extends WorkCounts {
  readonly state: 'open' | 'paused' | 'closing' | 'closed';
  /** Without those that a smaller size has removed, whose last items still count as running. */
  readonly workers: readonly { readonly id: number; readonly status: WorkerStatus; readonly isBusy: boolean }[];
}

/** Runs items in memory, a limited number at a time. Without unfinished items, it does not keep the process alive. */
export interface WorkPool<Payload, Result> {
  /**
   * Submits an item. It starts in a later microtask at the earliest, so priorities order items submitted together.
   * Rejects with the error of the last attempt, the reason of the signal, or a `WORK_*` error.
   */
  run(payload: Payload, options?: WorkOptions): Promise<Result>;
  /** Changes the number of workers. Running items finish. @throws WORK_OPTION_INVALID, WORK_POOL_CLOSED */
  resize(size: number): void;
  /** Starts no more attempts. Running ones finish, and items are still accepted. Has no effect after `close`. */
  pause(): void;
  resume(): void;
  status(): WorkPoolStatus;
  /** Resolves when no item is unfinished. */
  idle(): Promise<void>;
  /**
   * Refuses new items and those that wait for room, ends a pause, and resolves when all items have finished, with their
   * retries. When the signal aborts, the remaining items are canceled with WORK_POOL_CLOSED.
   */
  close(options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
}

const METHODS = ['run', 'resize', 'pause', 'resume', 'status', 'idle', 'close'] as const;

/** Creates a pool whose workers are ready. @throws WORK_OPTION_INVALID */
export function createWorkPool<Payload, Result>(options: WorkPoolOptions<Payload, Result>): WorkPool<Payload, Result> {
  const own = { ...options };
  checkPoolOptions(own);
  return new WorkPoolImpl(own);
}

interface Worker extends GroupWorker {
  readonly id: number;
  readonly loop: WorkerLoop;
  isBusy: boolean;
}

class WorkPoolImpl<Payload, Result> implements WorkPool<Payload, Result> {
  readonly #items: WorkItems<Payload, Result>;
  readonly #group = new WorkerGroup(() => this.#createWorker());
  /** Workers that found nothing to do. */
  readonly #parked: WorkerLoop[] = [];
  #state: WorkPoolStatus['state'] = 'open';
  #lastId = 0;

  constructor(options: WorkPoolOptions<Payload, Result>) {
    bindMethods(this, METHODS);
    this.#items = new WorkItems(options, () => this.#wakeOne());
    this.#group.resize(options.size ?? 1);
  }

  run(payload: Payload, options?: WorkOptions): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (options !== undefined) checkWorkOptions(options);
      if (this.#state === 'closing' || this.#state === 'closed') throw poolClosed();
      this.#items.add(payload, options ?? {}, { resolve, reject });
    });
  }

  resize(size: number): void {
    checkSize(size);
    if (this.#state === 'closed') throw poolClosed();
    this.#group.resize(size);
    this.#wakeAll();
  }

  pause(): void {
    if (this.#state !== 'open') return;
    this.#state = 'paused';
    this.#group.setPaused((size) => size);
    this.#wakeAll();
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'open';
    this.#group.setPaused(() => 0);
  }

  status(): WorkPoolStatus {
    const workers = this.#group.workers.map(({ id, loop: { status }, isBusy }) => ({ id, status, isBusy }));
    return { state: this.#state, ...this.#items.counts(), workers };
  }

  idle(): Promise<void> {
    return this.#items.idle();
  }

  async close(options: { readonly signal?: AbortSignal | undefined } = {}): Promise<void> {
    checkCloseOptions(options);
    const { signal } = options;
    this.resume();
    if (this.#state === 'open') this.#state = 'closing';
    this.#items.refuseWaiting(poolClosed());
    const unsubscribe = onAbort(signal, () => this.#items.cancelAll(poolClosed()));
    await this.#items.idle();
    unsubscribe();
    this.#state = 'closed';
    await this.#group.stop();
  }

  #createWorker(): Worker {
    const loop = new WorkerLoop();
    this.#lastId += 1;
    const worker: Worker = {
      id: this.#lastId,
      loop,
      isBusy: false,
      pause: () => loop.pause(),
      resume: () => loop.resume(),
      stop: () => loop.stop(),
      run: async () => {
        // A new worker must not call a handler from within `resize`.
        await Promise.resolve();
        await BackgroundWork.loop(
          'worker of a work pool',
          loop.run(() => this.#step(worker)),
        );
        // Another worker may have waited for this one's item to end.
        this.#wakeOne();
      },
    };
    return worker;
  }

  async #step(worker: Worker): Promise<void> {
    // The items of removed workers count against the size.
    worker.isBusy = this.#items.running < this.#group.workers.length && this.#items.mayStart();
    if (worker.isBusy) {
      await this.#items.attemptNext();
      worker.isBusy = false;
    } else {
      this.#parked.push(worker.loop);
      await worker.loop.park();
    }
  }

  #wakeOne(): void {
    this.#parked.pop()?.wake();
  }

  /** Lets every worker look for work again, so that no item waits for one that was removed or paused. */
  #wakeAll(): void {
    for (const loop of this.#parked.splice(0)) loop.wake();
  }
}
