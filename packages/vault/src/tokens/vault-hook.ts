import type { AllocationHook, AllocHookContext, AttachedHook, TaskHook } from '@steppe/client';
import { HOOK_ORDER } from '@steppe/client/internal';

const NOT_ENABLED: TaskHook = {
  setUp: () => Promise.reject(new Error('Vault is not enabled on this node; set vault.enabled in its configuration')),
};

/** Gives tokens to the tasks that have a `vault` block. */
export class VaultHook implements AllocationHook {
  readonly name = 'vault';
  readonly onlyDeclaredTokens: boolean = true;
  /** Before the hooks for secrets and templates, which use the token. */
  readonly order = HOOK_ORDER.runTimeLimit - 20;
  readonly #sessions: Pick<AllocationHook, 'attach'> | undefined;

  /** @param sessions - `undefined` if Vault is not enabled */
  constructor(sessions: Pick<AllocationHook, 'attach'> | undefined) {
    this.#sessions = sessions;
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    if (allocation.current().group.tasks.every(({ vault }) => vault === undefined)) return undefined;
    if (this.#sessions !== undefined) return this.#sessions.attach(allocation);
    return { forTask: (task) => (task.task().vault === undefined ? undefined : NOT_ENABLED) };
  }
}
