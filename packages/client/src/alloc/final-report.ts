import type { Allocation, AllocReport } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain';

/** Whether the servers know that all tasks have ended. An allocation fails with its first task, while others still run. */
export const hasEnded = (allocation: Allocation): boolean =>
  isClientTerminal(allocation) &&
  (allocation.clientStatus !== 'failed' || Object.values(allocation.taskStates).every(({ state }) => state === 'dead'));

/** The last report of an allocation whose tasks the node no longer knows. */
export function finalReport({ id, clientStatus, clientDescription, taskStates }: Allocation): AllocReport {
  if (clientStatus !== 'failed') {
    return { id, clientStatus: 'complete', clientDescription: 'All tasks have completed', taskStates };
  }
  const dead = Object.entries(taskStates).map(([name, task]) => [name, { ...task, state: 'dead' }] as const);
  return { id, clientStatus, clientDescription, taskStates: Object.fromEntries(dead) };
}
