import type { AllocationHook, AllocHookContext, AttachedHook } from '@steppe/client';
import { HOOK_ORDER } from '@steppe/client/internal';
import { FairSemaphore } from '@steppe/runtime/internal';
import { TaskCaller } from '../calls/task-caller.js';
import { TaskSecrets, type TaskSecretsDeps } from './task-secrets.js';
import { VaultBlocks, type VaultBlocksDeps } from './vault-blocks.js';

type SecretsHookDeps = Pick<TaskSecretsDeps, 'providers' | 'clock' | 'random'> & Pick<VaultBlocksDeps, 'store'>;

/** Concurrent reads of the node, of a namespace and of a job. */
const MAX_READS = [128, 96, 32];
/** In total, in a lane, of a namespace and of a job, whose blocks and templates together must not fill the lane of Vault's client. */
const MAX_VAULT_REQUESTS = [Infinity, 32, 24, 8];

/** Reads the `secret` blocks of tasks. */
export class SecretsHook implements AllocationHook {
  readonly name = 'secrets';
  readonly onlyDeclaredTokens: boolean = true;
  /** Before all hooks that read the environment of a task. */
  readonly order = HOOK_ORDER.runTimeLimit - 10;
  readonly #deps: SecretsHookDeps;
  readonly #reads = new FairSemaphore(MAX_READS);
  /** Separate, so that a slow Vault holds up no other provider. */
  readonly #vaultReads = new FairSemaphore(MAX_VAULT_REQUESTS);

  constructor(deps: SecretsHookDeps) {
    this.#deps = deps;
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { group, job } = allocation.current();
    if (group.tasks.every(({ secrets }) => secrets.length === 0)) return undefined;
    const identity = { job, group: group.name, allocationId: allocation.id };
    const owner = [job.namespace, job.parentId || job.id];
    return {
      forTask: (task) =>
        task.task().secrets.length === 0
          ? undefined
          : new TaskSecrets({
              ...this.#deps,
              allocation,
              task,
              caller: new TaskCaller(identity, { task, clock: this.#deps.clock }),
              inTurn: (read, signal) => this.#reads.run(owner, read, signal),
              vault: new VaultBlocks({
                ...this.#deps,
                allocationId: allocation.id,
                task,
                inTurn: (send, signal, lane) => this.#vaultReads.run([lane ?? 'read', ...owner], send, signal),
              }),
            }),
    };
  }
}
