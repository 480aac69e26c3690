import { onAbort } from '@steppe/runtime/internal';
import { AsyncResource } from 'node:async_hooks';
import { WorkQueue } from './work-queue.js';

interface Waiter {
  readonly scope: AsyncResource;
  readonly enter: () => void;
  readonly reject: (error: unknown) => void;
  unsubscribe?: () => void;
}

/** The producers that wait for room in a pool, in the order of their arrival. */
export class WaitingLine {
  readonly #queue = new WorkQueue<Waiter>(() => undefined);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** @param enter - runs in the async context of this call; `reject` gets what it throws */
  join(enter: () => void, reject: (error: unknown) => void, signal: AbortSignal | undefined): void {
    const ticket = this.#queue.add({ scope: new AsyncResource('WorkPoolWaiter'), enter, reject }, 0, undefined);
    this.#length += 1;
    ticket.item.unsubscribe = onAbort(signal, (reason) => {
      this.#queue.remove(ticket);
      this.#length -= 1;
      reject(reason);
    });
  }

  /** Gives one place to the first producer that can take it. */
  admitOne(): void {
    for (let waiter = this.#take(); waiter !== undefined; waiter = this.#take()) {
      try {
        waiter.scope.runInAsyncScope(waiter.enter);
        return;
      } catch (error) {
        waiter.reject(error);
      }
    }
  }

  rejectAll(error: unknown): void {
    for (let waiter = this.#take(); waiter !== undefined; waiter = this.#take()) waiter.reject(error);
  }

  #take(): Waiter | undefined {
    const waiter = this.#queue.take()?.item;
    if (waiter !== undefined) this.#length -= 1;
    waiter?.unsubscribe?.();
    return waiter;
  }
}
