import type { AllocHookContext, ServicesHealth, TaskHookContext } from '../hooks/allocation-hook.js';
import { restartsOnSuccess, taskKind } from '../task/task-lifecycle.js';

/** Judges an allocation around a rolling restart, by the `update` block of its group. */
export class RestartHealth {
  readonly #allocation: Pick<AllocHookContext, 'current' | 'tasks'>;
  readonly #services: () => ServicesHealth;
  /** The current runs of the tasks, and when they were first seen and first ready. */
  #run: { readonly starts: string; readonly sinceMs: number; readySinceMs: number | undefined } | undefined;

  constructor(allocation: Pick<AllocHookContext, 'current' | 'tasks'>, services: () => ServicesHealth) {
    this.#allocation = allocation;
    this.#services = services;
  }

  /** Whether it is known not to serve. A check without a result, as after a restart of the agent, proves nothing. */
  get isDown(): boolean {
    const isWaiting = (task: TaskHookContext): boolean =>
      taskKind(task.task()) === 'main' && task.state().state === 'pending';
    return this.#allocation.tasks().some(isWaiting) || this.#checks() === 'failing';
  }

  /** Whether its main tasks and sidecars run, and its checks pass. */
  get isReady(): boolean {
    return this.#longLived().every((task) => task.running() !== undefined) && this.#checks() === 'passing';
  }

  /** Whether it has been ready for `min_healthy_time` at every call, without another start. */
  isStable(nowMs: number): boolean {
    const starts = this.#longLived()
      .map((task) => task.state().startedAtMs)
      .join();
    if (starts !== this.#run?.starts) this.#run = { starts, sinceMs: nowMs, readySinceMs: undefined };
    const run = this.#run;
    run.readySinceMs = this.isReady ? (run.readySinceMs ?? nowMs) : undefined;
    if (run.readySinceMs === undefined) return false;
    const { minHealthyTimeMs = 0 } = this.#allocation.current().group.update ?? {};
    return nowMs >= Math.max(run.readySinceMs + minHealthyTimeMs, run.sinceMs + this.#detectionMs());
  }

  /** Forgets since when it has been ready. */
  reset(): void {
    this.#run = undefined;
  }

  /**
   * The checks of the group's services keep their state through a restart, and may take this long to notice a failure.
   * At most half of `healthy_deadline`.
   */
  #detectionMs(): number {
    const { services, update } = this.#allocation.current().group;
    if (update === undefined || update.healthCheck === 'task_states') return 0;
    const times = services
      .flatMap(({ checks }) => checks)
      .map((check) => (check.intervalMs + check.timeoutMs) * Math.max(1, check.failuresBeforeCritical));
    return Math.min(Math.max(0, ...times), update.healthyDeadlineMs / 2);
  }

  /** Nobody sets the health of a restart by hand, so `manual` counts as `checks`. */
  #checks(): ServicesHealth {
    return this.#allocation.current().group.update?.healthCheck === 'task_states' ? 'passing' : this.#services();
  }

  #longLived(): readonly TaskHookContext[] {
    const { job } = this.#allocation.current();
    return this.#allocation.tasks().filter((task) => restartsOnSuccess(task.task(), job));
  }
}
