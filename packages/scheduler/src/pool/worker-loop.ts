import { sleep, type Clock } from '@steppe/runtime';

/** Lifecycle status of a worker, as named by Nomad. */
export type WorkerStatus = 'Starting' | 'Started' | 'Pausing' | 'Paused' | 'Resuming' | 'Stopping' | 'Stopped';

/** The life of one worker, whatever its work. Pausing and stopping take effect between steps, so that no work is lost. */
export class WorkerLoop {
  readonly #stopping = new AbortController();
  #leaving: AbortController | undefined;
  #status: WorkerStatus = 'Starting';
  #unpause: (() => void) | undefined;
  /** Ends a wait during which the worker holds no work. */
  #interrupt: (() => void) | undefined;

  get status(): WorkerStatus {
    return this.#status;
  }

  /** Whether the loop is paused. It still is for a moment after it is told to resume or stop. */
  get isPaused(): boolean {
    return this.#unpause !== undefined;
  }

  /** Aborts when the worker is told to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Aborts when the worker is next told to pause or stop. */
  get leaving(): AbortSignal {
    if (this.#leaving?.signal.aborted !== false) this.#leaving = new AbortController();
    return this.#leaving.signal;
  }

  pause(): void {
    if (this.#status !== 'Starting' && this.#status !== 'Started' && this.#status !== 'Resuming') return;
    this.#status = 'Pausing';
    this.#leaving?.abort(new Error('the worker is pausing'));
    this.wake();
  }

  /** Also cancels a pause that has not taken effect yet. */
  resume(): void {
    if (this.#status === 'Pausing') this.#status = 'Started';
    if (this.#status !== 'Paused') return;
    this.#status = 'Resuming';
    this.#unpause?.();
  }

  stop(): void {
    if (this.#status === 'Stopped' || this.#status === 'Stopping') return;
    this.#status = 'Stopping';
    this.#stopping.abort(new Error('the worker is stopping'));
    this.#leaving?.abort(this.stopping.reason);
    this.wake();
    this.#unpause?.();
  }

  /** Repeats a step until stopped. @param step - must not reject */
  async run(step: () => Promise<void>): Promise<void> {
    if (this.#status === 'Starting') this.#status = 'Started';
    while (this.#status !== 'Stopping' && this.#status !== 'Stopped') {
      await (this.#status === 'Pausing' ? this.#pauseHere() : step());
    }
    this.#status = 'Stopped';
  }

  /** Waits until `wait` ends, or the worker is woken, paused or stopped. */
  async idle(wait: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
    if (this.#isLeaving) return;
    const idling = new AbortController();
    this.#interrupt = () => idling.abort();
    await wait(idling.signal).catch(() => undefined);
    this.#interrupt = undefined;
  }

  /** Waits out a delay, unless the worker is woken, paused or stopped. */
  backOff(clock: Clock, delayMs: number): Promise<void> {
    return this.idle((signal) => sleep(clock, delayMs, { signal }));
  }

  /** Waits until the worker is woken, paused or stopped. Needs neither a timer nor a signal. */
  park(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isLeaving) resolve();
      else this.#interrupt = resolve;
    });
  }

  wake(): void {
    this.#interrupt?.();
    this.#interrupt = undefined;
  }

  get #isLeaving(): boolean {
    return this.#status === 'Pausing' || this.#status === 'Stopping';
  }

  async #pauseHere(): Promise<void> {
    this.#status = 'Paused';
    await new Promise<void>((resolve) => {
      this.#unpause = resolve;
    });
    this.#unpause = undefined;
    // The worker may have been told to pause again, or to stop.
    if (this.status === 'Resuming') this.#status = 'Started';
  }
}
