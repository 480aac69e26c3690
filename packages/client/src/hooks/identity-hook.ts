import type { Allocation, AssignedAllocation, SignedIdentity, Task, TaskIdentity } from '@steppe/domain';
import { identitiesOf, isServerTerminal } from '@steppe/domain/internal';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import { TASK_EVENTS } from '../task-events.js';
import { TaskTokens, type IdentityName, type TaskTokensOptions } from '../identity/task-tokens.js';
import { tokenFile, tokenVariable } from '../identity/token-destinations.js';
import type { AttachedHook, TaskHookContext, TaskHook, Variables } from './allocation-hook.js';

/** Requests new identity tokens for an allocation's tasks. */
export type SignIdentities = (
  allocation: Allocation,
  names: readonly IdentityName[],
) => Promise<readonly SignedIdentity[]>;

export interface IdentityHookDeps {
  readonly assigned: () => AssignedAllocation;
  readonly signIdentities: SignIdentities;
  readonly directories: AllocDirs;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Delivers identity tokens to the tasks of one allocation, in files and environment variables, and restarts or signals
 * tasks on renewal.
 */
export class IdentityHook implements AttachedHook {
  readonly tokens: TaskTokens;
  readonly #allocId: string;
  readonly #deps: IdentityHookDeps;
  readonly #tasks = new Map<string, TaskHookContext>();
  /** Identities renewed while their task was starting or being recovered, perhaps with the old tokens; by task. */
  readonly #late = new Map<string, readonly TaskIdentity[]>();
  /** Concurrent writes to the same file would conflict. */
  readonly #writes = new SerialQueue();

  constructor(options: TaskTokensOptions, deps: IdentityHookDeps) {
    this.#allocId = options.allocId;
    this.#deps = deps;
    this.tokens = new TaskTokens(options, {
      ...deps,
      tasks: () => [...this.#tasks.values()].filter((task) => task.state().state !== 'dead').map((task) => task.task()),
      sign: (names) => deps.signIdentities(deps.assigned().allocation, names),
      deliver: (task, renewed) => this.#deliver(task, renewed),
    });
  }

  /** Starts renewing, also while the allocation waits for its predecessor. */
  start(): void {
    this.#take();
    this.tokens.start();
  }

  /**
   * Writes the latest tokens to the files of a task whose environment is being built. @returns tokens for that
   * environment, by variable name
   */
  async variables(task: Task): Promise<Variables> {
    const identities = identitiesOf(task);
    // A new run reads the latest tokens, but one that is being recovered has the earlier ones.
    if (this.#tasks.get(task.name)?.state().state !== 'running') this.#late.delete(task.name);
    await this.#write(task, identities);
    const tokens = identities
      .filter((identity) => identity.env)
      .map((identity) => [tokenVariable(identity), this.tokens.of(task.name, identity.name)] as const)
      .filter((entry): entry is readonly [string, string] => entry[1] !== undefined);
    return Object.fromEntries(tokens);
  }

  updated(): void {
    this.#take();
    for (const context of this.#tasks.values()) {
      const task = context.task();
      if (context.state().state === 'running') void this.#attempt(task, () => this.#write(task, identitiesOf(task)));
    }
  }

  async ended(): Promise<void> {
    this.release();
  }

  release(): void {
    this.tokens.stop();
  }

  forTask(context: TaskHookContext): TaskHook {
    this.#tasks.set(context.name, context);
    return {
      // The tokens of a dead task have not been renewed.
      setUp: async () => {
        if (context.state().restarts > 0) this.tokens.resume();
      },
      started: async () => {
        const renewed = this.#late.get(context.name);
        this.#late.delete(context.name);
        // Not awaited, because a restart waits for the hooks.
        if (renewed !== undefined) void this.#attempt(context.task(), () => this.#deliver(context.task(), renewed));
      },
    };
  }

  #take(): void {
    const { allocation, identities } = this.#deps.assigned();
    this.tokens.take(identities);
    // Servers no longer sign tokens for a stopped allocation.
    if (isServerTerminal(allocation)) this.tokens.stop();
  }

  /** Writes renewed tokens and applies the task's change mode. Rejects when the tokens cannot be written. */
  async #deliver(task: Task, renewed: readonly TaskIdentity[]): Promise<void> {
    const context = this.#tasks.get(task.name);
    if (context?.running() === undefined) {
      this.#late.set(task.name, [...new Set([...(this.#late.get(task.name) ?? []), ...renewed])]);
      return;
    }
    await this.#write(task, renewed);
    if (context.running() === undefined) return;
    const restarting = renewed.filter(({ changeMode }) => changeMode === 'restart');
    const [first] = restarting;
    if (first !== undefined) {
      // The earlier token has almost half of its lifetime left.
      const maxWaitMs = Math.min(...restarting.map(({ ttlMs }) => ttlMs / 4));
      const cause = TASK_EVENTS.restartSignaled(newToken(first));
      // Not awaited, because tokens have to be renewed while the task stops.
      void context.rollingRestart(cause, { maxWaitMs });
      if (context.running() === undefined) return;
    }
    for (const identity of renewed.filter(({ changeMode }) => changeMode === 'signal')) {
      const { changeSignal: signal } = identity;
      try {
        await context.signal(signal, newToken(identity));
      } catch (error) {
        const details = { alloc_id: this.#allocId, task: task.name, signal, error: errorMessage(error) };
        this.#deps.logger.warn('failed to send signal to task', details);
      }
    }
  }

  async #attempt({ name }: Task, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const details = { alloc_id: this.#allocId, task: name, error: errorMessage(error) };
      this.#deps.logger.warn('failed to write task token', details);
    }
  }

  async #write(task: Task, identities: readonly TaskIdentity[]): Promise<void> {
    const inFiles = identities.filter(({ file }) => file);
    if (inFiles.length === 0) return;
    await this.#writes.run(async () => {
      for (const identity of inFiles) {
        const token = this.tokens.of(task.name, identity.name);
        if (token === undefined) continue;
        await this.#deps.directories.writeToken(this.#allocId, task.name, tokenFile(identity), token);
      }
    });
  }
}

const newToken = ({ name }: TaskIdentity): string => `Identity[${name}]: new token acquired`;
