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
