import type { Logger } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';

export interface LeftoversDeps {
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  readonly directories: AllocDirs;
  /** Removes the networks of all allocations that have no runner, except these. */
  readonly removeNetworks: (except: readonly string[]) => Promise<void>;
  /** Releases the addresses of an allocation whose tasks have been stopped, in the background. */
  readonly detachNetwork?: (id: string) => void;
  /** Whether the allocation has a runner. */
  readonly hasRunner: (id: string) => boolean;
  readonly logger: Logger;
}

/** The action for an allocation without a record: leave it alone, stop its tasks, or also remove its data. */
export type LeftoverAction = 'keep' | 'stop' | 'remove';

/** Directories of allocations without a record: the record was lost, or the agent was killed before writing one. */
export class Leftovers {
  readonly #deps: LeftoversDeps;
  readonly #ids = new Set<string>();
  /** The allocations whose tasks have been stopped. */
  readonly #stopped = new Set<string>();
  #isSwept = false;
  #isStopped = false;
  readonly #sweeps = new SerialQueue();

  constructor(deps: LeftoversDeps) {
    this.#deps = deps;
  }

  get ids(): readonly string[] {
    return [...this.#ids].filter((id) => !this.#deps.hasRunner(id));
  }

  mayHaveTasks(id: string): boolean {
    return this.#ids.has(id) && !this.#stopped.has(id);
  }

  async load(): Promise<void> {
    const { directories, hasRunner } = this.#deps;
    // The sweep reports a directory that cannot be listed.
    for (const { allocId } of await directories.list().catch(() => [])) if (!hasRunner(allocId)) this.#ids.add(allocId);
  }

  /** Cleans up in the background, unless that has been done. */
  sweepOnce(actionFor: (id: string) => LeftoverAction): void {
    if (this.#isSwept || this.#isStopped) return;
    this.#isSwept = true;
    void this.#sweeps.run(() => this.#sweep(actionFor));
  }

  /** Lets the next {@link Leftovers.sweepOnce} decide again. */
  invalidate(): void {
    this.#isSwept = false;
  }

  /** Stops the tasks of one allocation. Never rejects: the sweep retries, and reports a failure. */
  async stopTasks(id: string): Promise<void> {
    await this.#clearAllocation(id).catch(() => undefined);
  }

  async remove(id: string): Promise<void> {
    await this.#sweeps.waitUntilDrained();
    // The directory has the only records of its tasks.
    await this.#clearAllocation(id);
    await this.#deps.directories.remove(id);
    this.#ids.delete(id);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#sweeps.waitUntilDrained();
  }

  async #clearAllocation(id: string): Promise<void> {
    await this.#clear((await this.#deps.directories.list()).find(({ allocId }) => allocId === id)?.tasks ?? []);
    this.#deps.detachNetwork?.(id);
  }

  /** Rejects with the first failure, after every driver has had its turn. */
  async #clear(tasks: readonly string[]): Promise<void> {
    const failures: unknown[] = [];
    for (const task of tasks) {
      for (const driver of this.#deps.drivers.values())
        await driver.clear?.(task).catch((error: unknown) => failures.push(error));
    }
    if (failures.length > 0) throw failures[0];
  }

  async #sweep(actionFor: (id: string) => LeftoverAction): Promise<void> {
    const { directories, hasRunner, logger, removeNetworks } = this.#deps;
    const retryLater = (error: unknown): void => {
      this.#isSwept = false;
      logger.warn('failed to clean up allocations without a record', { error: errorMessage(error) });
    };
    try {
      await removeNetworks(this.ids.filter((id) => actionFor(id) === 'keep'));
      for (const { allocId, tasks } of await directories.list()) {
        if (this.#isStopped) return;
        const action = hasRunner(allocId) ? 'keep' : actionFor(allocId);
        // An unreachable engine must not keep the tasks of other allocations running.
        if (action !== 'keep') await this.#cleanUp(allocId, tasks, action).catch(retryLater);
      }
    } catch (error) {
      retryLater(error);
    }
  }

  async #cleanUp(allocId: string, tasks: readonly string[], action: LeftoverAction): Promise<void> {
    const { directories, logger } = this.#deps;
    await this.#clear(tasks);
    if (action === 'stop') {
      if (this.#ids.has(allocId)) this.#stopped.add(allocId);
      logger.info('allocation without a record stopped; its data is kept', { alloc_id: allocId });
      return;
    }
    await directories.remove(allocId);
    this.#ids.delete(allocId);
    logger.info('allocation without a record cleaned up', { alloc_id: allocId });
  }
}
