import type { ClientStatus, TaskState } from '@steppe/domain';

export interface StatusOfAlloc {
  readonly clientStatus: ClientStatus;
  readonly clientDescription: string;
}

/**
 * Derives an allocation's client status from its tasks. It is pending while no task runs and at least one has yet to
 * start.
 */
export function clientStatusOf(states: readonly TaskState[]): StatusOfAlloc {
  if (states.some(({ state, failed }) => state === 'dead' && failed)) {
    return { clientStatus: 'failed', clientDescription: 'Failed tasks' };
  }
  if (states.length > 0 && states.every(({ state }) => state === 'dead')) {
    return { clientStatus: 'complete', clientDescription: 'All tasks have completed' };
  }
  if (states.some(({ state }) => state === 'running')) {
    return { clientStatus: 'running', clientDescription: 'Tasks are running' };
  }
  return { clientStatus: 'pending', clientDescription: 'No tasks have started' };
}
