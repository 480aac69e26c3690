import type { Task } from '@steppe/domain';
import { wasSetUp } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import { TASK_EVENTS } from '../task-events.js';
import { findUser } from '../drivers/process-user.js';
import type { DriverAbilities } from '../drivers/alloc-context.js';
import type { AttachedHook, AllocHookContext, TaskStartContext } from './allocation-hook.js';
import { hookFailure } from './hook-failure.js';

export interface DirectoriesHookDeps {
  readonly directories: AllocDirs;
  readonly abilities: (task: Task) => DriverAbilities;
}

/** Creates the directories of an allocation, with the disk of its predecessor, and discards its secrets at the end. */
export class DirectoriesHook implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #deps: DirectoriesHookDeps;

  constructor(allocation: AllocHookContext, deps: DirectoriesHookDeps) {
    this.#allocation = allocation;
    this.#deps = deps;
  }

  async setUp({ signal }: Pick<TaskStartContext, 'signal'>): Promise<void> {
    const { directories } = this.#deps;
    const { id } = this.#allocation;
    const contexts = this.#allocation.tasks();
    const taskStates = Object.fromEntries(contexts.map((task) => [task.name, task.state()]));
    if (!wasSetUp({ taskStates })) for (const task of contexts) task.note(TASK_EVENTS.setup());
    const tasks = contexts.map((task) => task.task());
    const names = tasks.map(({ name }) => name);
    const secretsMb = tasks.map(({ resources }) => resources?.secretsMb ?? 0);
    const withPrivate = tasks.filter(({ vault }) => vault !== undefined).map(({ name }) => name);
    try {
      await directories.make(id, names, secretsMb, withPrivate);
      // The disk of an allocation that is ending stays where its successor looks for it.
      if (!signal.aborted) directories.disks?.install(id, names);
      await this.#admitUsers(tasks);
    } catch (error) {
      throw directoryFailure(error);
    }
  }

  async tearDown(): Promise<void> {
    // Nothing waits for the unmount, and removing the allocation tries again.
    this.#deps.directories.discardSecrets(this.#allocation.id).catch(() => undefined);
  }

  /** Gives tasks that run as other users access to their directories. */
  async #admitUsers(tasks: readonly Task[]): Promise<void> {
    const { abilities, directories } = this.#deps;
    const { id } = this.#allocation;
    const isContained = (task: Task): boolean => abilities(task).fileSystem === 'own';
    const contained = tasks.filter(isContained);
    const isShared = tasks.some((task) => task.user !== '' && !isContained(task));
    if (isShared) await directories.share(id);
    if (contained.length === 0) return;
    const names = contained.map(({ name }) => name);
    await directories.open(id, names, { isPrivate: !isShared });
    for (const task of contained) {
      const { defaultUser } = abilities(task);
      if (defaultUser === undefined || process.getuid?.() !== 0) continue;
      // The driver reports a user who cannot be found.
      const user = await findUser(task.user || defaultUser).catch(() => undefined);
      if (user !== undefined) await directories.handOver(id, task.name, user);
    }
  }
}

export const directoryFailure = (error: unknown): ReturnType<typeof hookFailure> =>
  hookFailure(TASK_EVENTS.setupFailure(`failed to build task directory: ${errorMessage(error)}`), 'fail', error);
