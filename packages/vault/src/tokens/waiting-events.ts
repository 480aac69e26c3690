import type { TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client';
import type { Clock } from '@steppe/runtime';

/** A task keeps only ten events, and causes may differ each time. */
const PROMPT_EVENTS = 3;
const EVENT_EVERY_MS = 60_000;

/** Tells users why a task has no valid token. */
export class WaitingEvents {
  readonly #task: Pick<TaskHookContext, 'note' | 'running'>;
  readonly #clock: Clock;
  #latest: { readonly text: string; readonly atMs: number; readonly count: number } | undefined;

  constructor(task: Pick<TaskHookContext, 'note' | 'running'>, { clock }: { readonly clock: Clock }) {
    this.#task = task;
    this.#clock = clock;
  }

  get hasReported(): boolean {
    return this.#latest !== undefined;
  }

  report(cause: string): void {
    const text = `Waiting for ${this.#task.running() === undefined ? 'a' : 'a new'} Vault token: ${cause}`;
    const atMs = this.#clock.monotonic();
    const { text: earlier = '', atMs: earlierMs = 0, count = 0 } = this.#latest ?? {};
    if (text === earlier || (count >= PROMPT_EVENTS && atMs - earlierMs < EVENT_EVERY_MS)) return;
    this.#latest = { text, atMs, count: count + 1 };
    this.#note(text);
  }

  /** Ends the wait. Without this event, a task that then waits for something else would still blame Vault. */
  end(): void {
    if (this.hasReported) this.#note('Vault token acquired');
    this.reset();
  }

  reset(): void {
    this.#latest = undefined;
  }

  #note(text: string): void {
    this.#task.note({ ...TASK_EVENTS.hookMessage(text), type: 'Vault' });
  }
}
