import type { AllocReport } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import type { AllocNetwork } from './alloc-network.js';
import { RUNNER_EVENTS, TASK_EVENTS } from '../task-events.js';
import type {
  AttachedHook,
  AllocHookContext,
  TaskStartContext,
  TaskHookContext,
  TaskHook,
} from '../hooks/allocation-hook.js';
import { hookFailure } from '../hooks/hook-failure.js';

export interface NetworkHookDeps {
  readonly network: AllocNetwork;
  /** Resolves when the record of the allocation is stored. */
  readonly onChange: () => Promise<void>;
  /** Called when the group's namespace or address has changed. */
  readonly onReplaced: () => void;
  readonly logger: Logger;
}

/**
 * Creates a group's network before its first task, verifies it before each start, and removes it after the last task.
 */
export class NetworkHook implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #deps: NetworkHookDeps;
  /** Tasks whose process, if they have one, is in a namespace that is no longer connected to anything. */
  readonly #stranded = new Set<TaskHookContext>();

  constructor(allocation: AllocHookContext, deps: NetworkHookDeps) {
    this.#allocation = allocation;
    this.#deps = deps;
  }

  async setUp({ signal }: Pick<TaskStartContext, 'signal'>): Promise<void> {
    const { network, logger, onChange } = this.#deps;
    // An agent without a record of the allocation would not know that there is a network to remove.
    if (!network.isOfNode) await onChange();
    if (signal.aborted) return;
    const cancel = (): void => network.cancel();
    signal.addEventListener('abort', cancel);
    try {
      await this.#ensure();
    } catch (error) {
      if (network.current === undefined) throw error;
      // Tasks that kept running while the agent restarted still use it, even if the engine is unreachable now.
      const fields = { alloc_id: this.#allocation.id, error: errorMessage(error) };
      logger.warn('failed to check allocation network', fields);
    } finally {
      signal.removeEventListener('abort', cancel);
    }
  }

  async tearDown(): Promise<void> {
    const { network, onChange } = this.#deps;
    if (!network.isPresent) return;
    await network.remove();
    void onChange();
  }

  release(): void {
    this.#deps.network.cancel();
  }

  report(): Partial<AllocReport> {
    const networkStatus = this.#deps.network.status;
    return networkStatus === undefined ? {} : { networkStatus };
  }

  forTask(task: TaskHookContext): TaskHook {
    return {
      setUp: async () => {
        try {
          await this.#ensure();
        } catch (error) {
          throw hookFailure(TASK_EVENTS.hookFailed('network', errorMessage(error)), 'retry', error);
        }
        this.#stranded.delete(task);
      },
      // It may have been starting, or not yet recovered, when the network was replaced.
      started: async () => this.#restartIfStranded(task),
    };
  }

  #restartIfStranded(task: TaskHookContext): void {
    if (this.#stranded.has(task) && task.running() !== undefined) void task.restart(RUNNER_EVENTS.networkReplaced());
  }

  async #ensure(): Promise<void> {
    const { network, onChange, onReplaced } = this.#deps;
    const outcome = await network.ensure(this.#allocation.current());
    if (outcome === 'unchanged') return;
    if (outcome === 'replaced') {
      onReplaced();
      for (const task of this.#allocation.tasks()) {
        this.#stranded.add(task);
        this.#restartIfStranded(task);
      }
    }
    // Must be stored before a task uses it.
    await onChange();
  }
}
