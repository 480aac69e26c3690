import type { Task } from '@steppe/domain';
import type { NodeDeps } from '../alloc/alloc-parts.js';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { TaskPrefetch } from '../drivers/task-driver.js';
import { volumeProblem } from '../volumes/volume-mounts.js';
import { PREFETCH_EVENTS } from './prefetch-events.js';
import { taskAbilities } from '../drivers/task-abilities.js';

export type AllocPrefetchDeps = Pick<NodeDeps, 'drivers' | 'deniedUsers' | 'node'>;

/** Asks the drivers to prefetch the tasks of one allocation, and tells them when each task no longer needs the result. */
export class AllocPrefetch {
  readonly #runner: AllocRunner;
  readonly #deps: AllocPrefetchDeps;
  /** By name of the task. */
  readonly #aborts = new Map<string, AbortController>();

  constructor(runner: AllocRunner, deps: AllocPrefetchDeps) {
    this.#runner = runner;
    this.#deps = deps;
  }

  /** Whether the drivers hold nothing any more. */
  get isReleased(): boolean {
    return this.#aborts.size === 0;
  }

  /**
   * Resolves when all drivers are done, and rejects with the first failure.
   * @param onProgress - called before each progress event
   */
  async run(onProgress: () => void): Promise<void> {
    await Promise.all((this.#runner.group?.tasks ?? []).map((task) => this.#prefetch(task, onProgress)));
  }

  /** Releases the tasks that have started or ended. */
  reconcile(): void {
    const { taskStates } = this.#runner.report;
    for (const name of this.#aborts.keys()) if (taskStates[name]?.state !== 'pending') this.#release(name);
  }

  close(): void {
    for (const name of this.#aborts.keys()) this.#release(name);
  }

  #release(name: string): void {
    this.#aborts.get(name)?.abort(new Error('the task no longer needs the prefetch'));
    this.#aborts.delete(name);
  }

  async #prefetch(task: Task, onProgress: () => void): Promise<void> {
    const runner = this.#runner;
    const driver = this.#deps.drivers.get(task.driver);
    if (driver?.prefetch === undefined) return;
    const abort = new AbortController();
    const { signal } = abort;
    this.#aborts.set(task.name, abort);
    if (await this.#isRefused(task)) return;
    const settings = splitUnresolved(await runner.resolveEarlyConfig(task.name));
    signal.throwIfAborted();
    const report = (progress: string): void => {
      if (signal.aborted) return;
      onProgress();
      runner.note(PREFETCH_EVENTS.progress(progress), task.name);
    };
    const { namespace } = runner.assigned.allocation;
    await driver.prefetch({ allocId: runner.id, taskName: task.name, namespace, ...settings, report, signal });
  }

  /** The `validate` hook keeps such a task from reaching its driver. */
  async #isRefused(task: Task): Promise<boolean> {
    const { deniedUsers, drivers, node } = this.#deps;
    const { assigned, group } = this.#runner;
    const abilities = taskAbilities(drivers.get(task.driver), task);
    if (group === undefined || (await deniedUsers?.includes(task, abilities)) === true) return true;
    return volumeProblem({ ...assigned, group, task, node: node() }, drivers.get(task.driver)) !== undefined;
  }
}

/** A literal `${` counts as a reference too, which at worst skips a prefetch. */
function splitUnresolved(config: TaskPrefetch['config']): Pick<TaskPrefetch, 'config' | 'unresolved'> {
  const unresolved = new Set(Object.keys(config).filter((name) => JSON.stringify([config[name]]).includes('${')));
  const known = Object.entries(config).filter(([name]) => !unresolved.has(name));
  return { config: Object.fromEntries(known), unresolved: [...unresolved] };
}
