import type { TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';

type WaitingTask = Pick<TaskHookContext, 'note' | 'state'>;

const TYPE = 'Vault';
const ACQUIRED = 'Vault token acquired';
/** A task keeps only ten events, and causes may differ each time. */
const PROMPT_EVENTS = 3;
const EVENT_EVERY_MS = 60_000;

/** Tells users why a task has no valid token. */
export class WaitingEvents {
  readonly #task: WaitingTask;
  readonly #clock: Clock;
  #latest: { readonly text: string; readonly atMs: number; readonly count: number } | undefined;

  constructor(task: WaitingTask, { clock }: { readonly clock: Clock }) {
    this.#task = task;
    this.#clock = clock;
  }

  get hasReported(): boolean {
    return this.#latest !== undefined;
  }

  report(cause: string): void {
    const text = `Waiting for ${this.#task.state().state === 'running' ? 'a new' : 'a'} Vault token: ${cause}`;
    const atMs = this.#clock.monotonic();
    const { text: earlier = '', atMs: earlierMs = 0, count = 0 } = this.#latest ?? {};
    if (text === earlier || (count >= PROMPT_EVENTS && atMs - earlierMs < EVENT_EVERY_MS)) return;
    this.#latest = { text, atMs, count: count + 1 };
    this.#note(text);
  }

  /** Ends a wait, also one from before the agent restarted, so that it no longer counts as the task's problem. */
  end(): void {
    const latest = this.#task.state().events.findLast(({ type }) => type === TYPE);
    if (latest !== undefined && latest.displayMessage !== ACQUIRED) this.#note(ACQUIRED);
    this.reset();
  }

  reset(): void {
    this.#latest = undefined;
  }

  #note(text: string): void {
    this.#task.note({ ...TASK_EVENTS.hookMessage(text), type: TYPE });
  }
}
