import type { AllocReport } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { AllocNetwork, NodeNetworks } from './alloc-network.js';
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
  readonly networks: Pick<NodeNetworks, 'watch' | 'resolverWatch'>;
  /** Resolves when the record of the allocation is stored. */
  readonly onChange: () => Promise<void>;
  /** Called when the group's namespace or address has changed. */
  readonly onReplaced: () => void;
  readonly logger: Logger;
}

/**
 * Creates a group's network before its first task, verifies it before each start and periodically, and removes it
 * after the last task.
 */
export class NetworkHook implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #deps: NetworkHookDeps;
  /** Tasks whose process, if they have one, is in a namespace that is no longer connected to anything. */
  readonly #stranded = new Set<TaskHookContext>();
  readonly #check = (): void => void this.#checkHolder();
  #phase: 'running' | 'stopping' | 'over' = 'running';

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
    if (network.current !== undefined && this.#phase !== 'over') this.#deps.networks.watch?.add(this.#check);
  }

  async stopping(): Promise<void> {
    if (this.#phase === 'running') this.#phase = 'stopping';
  }

  async tearDown(): Promise<void> {
    const { network, onChange } = this.#deps;
    this.#unwatch();
    if (!network.isPresent) return;
    await network.remove();
    void onChange();
  }

  release(): void {
    this.#unwatch();
    this.#deps.network.cancel();
  }

  report(): Partial<AllocReport> {
    const networkStatus = this.#deps.network.status;
    return networkStatus === undefined ? {} : { networkStatus };
  }

  forTask(task: TaskHookContext): TaskHook {
    const { resolverWatch } = this.#deps.networks;
    return {
      setUp: async () => {
        try {
          await this.#ensure();
        } catch (error) {
          throw hookFailure(TASK_EVENTS.hookFailed('network', errorMessage(error)), 'retry', error);
        }
        this.#stranded.delete(task);
      },
      started: async () => {
        resolverWatch?.add(task);
        // It may have been starting, or not yet recovered, when the network was replaced.
        this.#restartIfStranded(task);
      },
      stopping: async () => resolverWatch?.delete(task),
      release: () => resolverWatch?.delete(task),
    };
  }

  #unwatch(): void {
    this.#phase = 'over';
    this.#deps.networks.watch?.delete(this.#check);
  }

  /** Host processes outlive a restart of the engine, so no task may start by which to notice it. */
  async #checkHolder(): Promise<void> {
    const { network, logger } = this.#deps;
    try {
      if ((await network.mayHaveLostHolder()) && this.#phase === 'running') await this.#ensure();
    } catch (error) {
      // The driver's fingerprint reports an engine that is down.
      logger.debug('failed to check allocation network', { alloc_id: this.#allocation.id, error: errorMessage(error) });
    }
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
