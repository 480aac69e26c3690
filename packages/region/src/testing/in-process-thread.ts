import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { SchedulerThread, type SchedulerThreadDeps } from '../scheduling/threads/scheduler-thread.js';
import type { FromThread, SchedulerThreadPort, ToThread } from '../scheduling/threads/thread-messages.js';

/** A scheduler thread that runs in the test's thread. Messages are copied as between real threads. */
export class InProcessThread implements SchedulerThreadPort {
  readonly received: ToThread['kind'][] = [];
  readonly #thread: SchedulerThread;
  #listener: (message: FromThread) => void = () => undefined;
  #exit: (reason: string) => void = () => undefined;
  #isOver = false;

  constructor(loadRules: SchedulerThreadDeps['loadRules'] = async () => []) {
    this.#thread = new SchedulerThread({
      clock: new SimClock(),
      random: new SeededRandom(3),
      loadRules,
      post: (message) => this.#later(() => this.#listener(structuredClone(message))),
    });
  }

  post(message: ToThread): void {
    this.received.push(message.kind);
    const copy = structuredClone(message);
    this.#later(() => this.#thread.receive(copy));
  }

  onMessage(listener: (message: FromThread) => void): void {
    this.#listener = listener;
  }

  onExit(listener: (reason: string) => void): void {
    this.#exit = listener;
  }

  async end(): Promise<void> {
    this.#isOver = true;
  }

  /** Ends the thread unexpectedly. */
  die(reason: string): void {
    this.#isOver = true;
    this.#exit(reason);
  }

  #later(deliver: () => void): void {
    queueMicrotask(() => {
      if (!this.#isOver) deliver();
    });
  }
}
