import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { Clock, Timer } from '@steppe/runtime';
import { withCheck } from './failing-check.js';
import type { WatchedCheck } from './watched-check.js';

/** How often the checks are evaluated, milliseconds. */
const EVALUATE_INTERVAL_MS = 1_000;

interface Watched {
  readonly check: WatchedCheck;
  /** The runs of its tasks for which the grace period began; `undefined` while they start. */
  runs: string | undefined;
  /** Start of the grace period, monotonic milliseconds. */
  sinceMs: number;
  /** When the check was first seen unhealthy, monotonic milliseconds; `undefined` while it is healthy. */
  unhealthyMs: number | undefined;
}

/**
 * Restarts the tasks of an allocation whose checks have `check_restart` and keep failing. The grace period begins with each
 * start of these tasks, or when the check is added to running ones.
 */
export class CheckRestarts {
  readonly #allocation: AllocHookContext;
  readonly #clock: Clock;
  #watched: readonly Watched[] = [];
  #timer: Timer | undefined;

  constructor(allocation: AllocHookContext, { clock }: { readonly clock: Clock }) {
    this.#allocation = allocation;
    this.#clock = clock;
  }

  /** Watches these checks. Those that were watched before keep their timers. */
  watch(checks: readonly WatchedCheck[]): void {
    const before = new Map(this.#watched.map((each) => [each.check, each]));
    const sinceMs = this.#clock.monotonic();
    this.#watched = checks
      .filter(({ check }) => (check.checkRestart?.limit ?? 0) > 0)
      .map(
        (check) =>
          before.get(check) ?? {
            check,
            runs: runsOf(check, this.#allocation),
            sinceMs,
            unhealthyMs: undefined,
          },
      );
    this.#arm();
  }

  #arm(): void {
    this.#timer?.cancel();
    if (this.#watched.length > 0) this.#timer = this.#clock.setTimer(EVALUATE_INTERVAL_MS, () => this.#evaluate());
  }

  #evaluate(): void {
    // Repeated until the tasks have restarted, because an allocation that is being recovered ignores the request.
    for (const each of this.#watched) if (this.#isDue(each)) this.#restart(each.check);
    this.#arm();
  }

  #isDue(watched: Watched): boolean {
    const nowMs = this.#clock.monotonic();
    const runs = runsOf(watched.check, this.#allocation);
    if (runs !== watched.runs) Object.assign(watched, { runs, sinceMs: nowMs, unhealthyMs: undefined });
    if (runs === undefined) return false;
    const { check, sinceMs, unhealthyMs } = watched;
    const { limit = 0, graceMs = 0, ignoreWarnings = false } = check.check.checkRestart ?? {};
    const isHealthy = check.state === 'passing' || (check.state === 'warning' && ignoreWarnings);
    if (isHealthy || nowMs < sinceMs + graceMs) {
      watched.unhealthyMs = undefined;
      return false;
    }
    watched.unhealthyMs = unhealthyMs ?? nowMs;
    return nowMs >= watched.unhealthyMs + check.check.intervalMs * (limit - 1);
  }

  /** Restarts the task of a check, or all tasks for a service of the group. */
  #restart(watched: WatchedCheck): void {
    const { check, task } = watched;
    const event = TASK_EVENTS.restartSignaled(`healthcheck: check "${check.name}" unhealthy`);
    const cause = withCheck(event, watched, this.#allocation.current().allocation.jobVersion);
    if (task === undefined) this.#allocation.restartUnhealthy(cause);
    else
      this.#allocation
        .tasks()
        .find(({ name }) => name === task)
        ?.restartUnhealthy(cause);
  }
}

/**
 * Identifies the current runs of the tasks behind a check; the string changes with each of their starts.
 * @returns `undefined` while one of them has yet to start
 */
function runsOf(check: WatchedCheck, allocation: Pick<AllocHookContext, 'tasks'>): string | undefined {
  const name = check.task ?? check.servedBy;
  const tasks = allocation.tasks().filter((task) => (name === undefined ? isLongLived(task) : task.name === name));
  const isAwaited = (task: TaskHookContext): boolean => {
    const { state, startedAtMs } = task.state();
    // A sidecar that waits for its restart must not protect a main task that hangs.
    return state === 'pending' && (startedAtMs === 0 || name !== undefined || !isSidecar(task));
  };
  return tasks.some(isAwaited) ? undefined : tasks.map((task) => task.state().startedAtMs).join();
}

const isSidecar = (task: TaskHookContext): boolean => task.task().lifecycle?.sidecar === true;

function isLongLived(task: TaskHookContext): boolean {
  const { hook = '' } = task.task().lifecycle ?? {};
  return hook === '' || (hook !== 'poststop' && isSidecar(task));
}
