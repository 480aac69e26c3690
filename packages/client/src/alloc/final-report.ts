import type { Allocation, AllocReport } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain';

/**
 * Whether the servers know that all tasks are dead. An allocation is `failed` as soon as one task fails, while others
 * still run.
 */
export const hasEnded = (allocation: Allocation): boolean =>
  isClientTerminal(allocation) &&
  (allocation.clientStatus !== 'failed' || Object.values(allocation.taskStates).every(({ state }) => state === 'dead'));

/** The final report of an allocation for which the node has no task state. */
export function finalReport({ id, clientStatus, clientDescription, taskStates }: Allocation): AllocReport {
  if (clientStatus !== 'failed') {
    return { id, clientStatus: 'complete', clientDescription: 'All tasks have completed', taskStates };
  }
  const dead = Object.entries(taskStates).map(([name, task]) => [name, { ...task, state: 'dead' }] as const);
  return { id, clientStatus, clientDescription, taskStates: Object.fromEntries(dead) };
}
