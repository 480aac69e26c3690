import type { Clock } from '@steppe/runtime';
import type { TaskHookContext } from '../hooks/allocation-hook.js';
import type { UntimedEvent } from '../task-events.js';

/** The cause of a wait: a holder that restarts, one that has failed, or the servers. */
type WaitKind = 'restarting' | 'failed' | 'servers';

/** Minimum time between events of one kind. A task keeps only its latest ten, and the holder changes often. */
const EVERY_MS = 60_000;

/** Tells tasks why their restart waits. */
export class WaitEvents {
  readonly #clock: Clock;
  /** The latest event about the current wait, by task. */
  readonly #latest = new Map<string, { readonly kind: WaitKind; readonly text: string; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  tell(tasks: readonly TaskHookContext[], kind: WaitKind, event: UntimedEvent): void {
    const atMs = this.#clock.monotonic();
    for (const task of tasks) {
      const latest = this.#latest.get(task.name);
      if (latest?.kind === kind && (latest.text === event.message || atMs - latest.atMs < EVERY_MS)) continue;
      this.#latest.set(task.name, { kind, text: event.message, atMs });
      task.note(event);
    }
  }

  /** The wait of a task has ended. */
  forget(task: string): void {
    this.#latest.delete(task);
  }
}
