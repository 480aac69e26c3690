import type { AllocHookContext, AttachedHook, TaskHookContext } from '@steppe/client';
import type { VaultSettings } from '@steppe/config/internal';
import type { VaultApi } from '../connection/vault-api.js';
import { TaskToken, type TaskTokenDeps } from './task-token.js';
import { DiskTokenFiles } from './token-files.js';
import { TokenRequests } from './token-requests.js';
import type { VaultSession, VaultSessions } from './vault-sessions.js';

export interface NodeSessionsDeps extends Pick<TaskTokenDeps, 'clock' | 'random' | 'metrics' | 'logger'> {
  readonly api: VaultApi;
  readonly settings: VaultSettings;
}

const WITHOUT_TOKEN: VaultSession = {
  token: async () => undefined,
  onReplaced: () => undefined,
  current: () => undefined,
  doubt: () => undefined,
  replaceIfEnding: () => 0,
  runBeforeSignal: () => undefined,
};

/** Holds the tokens of all tasks on a node. */
export class NodeSessions implements VaultSessions {
  readonly #deps: NodeSessionsDeps;
  /** By allocation and task. */
  readonly #tokens = new Map<string, ReadonlyMap<string, TaskToken>>();

  constructor(deps: NodeSessionsDeps) {
    this.#deps = deps;
  }

  of(allocationId: string, task: string): VaultSession {
    return this.#tokens.get(allocationId)?.get(task) ?? WITHOUT_TOKEN;
  }

  /** The `vault` blocks of an allocation never change: such an update replaces it. */
  attach(allocation: AllocHookContext): AttachedHook {
    const { id } = allocation;
    const tasks = allocation.tasks().filter((task) => task.task().vault !== undefined);
    const tokens = new Map(tasks.map((task) => [task.name, this.#createToken(id, task)]));
    const release = (): void => {
      if (this.#tokens.get(id) === tokens) this.#tokens.delete(id);
    };
    this.#tokens.set(id, tokens);
    return {
      forTask: ({ name }) => tokens.get(name),
      ended: async () => {
        release();
        await Promise.all(Array.from(tokens.values(), (token) => token.discard()));
      },
      release,
    };
  }

  #createToken(allocId: string, task: TaskHookContext): TaskToken {
    const { api, settings, logger, ...deps } = this.#deps;
    return new TaskToken({
      ...deps,
      task,
      namespace: settings.namespace,
      requests: new TokenRequests({ api, settings, task }),
      files: new DiskTokenFiles(() => task.folders().root, deps),
      logger: logger.with({ alloc_id: allocId, task: task.name }),
    });
  }
}
