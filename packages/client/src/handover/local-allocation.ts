import type { Allocation, AllocReport, TaskGroup } from '@steppe/domain';

/** An allocation of this node. */
export interface LocalAllocation {
  readonly id: string;
  readonly assigned: { readonly allocation: Allocation };
  readonly group: TaskGroup | undefined;
  readonly report: Pick<AllocReport, 'taskStates'>;
  /** Whether all its tasks are dead, including poststop tasks. */
  readonly isTerminal: boolean;
  /** Whether it has been told to stop. */
  readonly isEnding: boolean;
  readonly ended: Promise<void>;
}

/** Waits for a promise. Rejects with the reason of the signal when that aborts first. */
export async function unlessAborted(promise: Promise<unknown> | undefined, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  await new Promise((resolve) => {
    signal.addEventListener('abort', resolve, { once: true });
    void Promise.resolve(promise).finally(() => {
      signal.removeEventListener('abort', resolve);
      resolve(undefined);
    });
  });
  signal.throwIfAborted();
}
