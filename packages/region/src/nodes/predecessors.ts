import type { Allocation } from '@steppe/domain';
import type { Predecessor } from '@steppe/domain/internal';
import { isTerminalAllocation } from '@steppe/domain';
import { wasSetUp } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state';

/** Bounds the work and the response size for one allocation. */
const MAX_PREDECESSORS = 1_024;

/**
 * Follows the chain of replacements backwards. Returns the allocations up to the newest one that was set up, which has
 * the data, and older ones that still run; newest first.
 */
export function predecessorsOf(reader: StateReader, successor: Allocation): readonly Predecessor[] {
  const found: Predecessor[] = [];
  let hasSource = false;
  let id = successor.previousAllocation;
  for (let steps = 0; id !== '' && steps < MAX_PREDECESSORS; steps += 1) {
    const allocation = reader.get(ALLOCATIONS, id);
    if (allocation === undefined || !precedes(allocation, successor)) break;
    const predecessor = describe(reader, allocation);
    if (!hasSource || predecessor.isRunning) found.push(predecessor);
    hasSource ||= predecessor.wasSetUp;
    id = allocation.previousAllocation;
  }
  return found;
}

function precedes(allocation: Allocation, { namespace, jobId, taskGroup, name }: Allocation): boolean {
  // After a reconnect, the scheduler stops one of two allocations with the same name. With another name, both stay.
  const staysBeside = !isTerminalAllocation(allocation) && allocation.name !== name;
  return (
    !staysBeside &&
    allocation.namespace === namespace &&
    allocation.jobId === jobId &&
    allocation.taskGroup === taskGroup
  );
}

function describe(reader: StateReader, allocation: Allocation): Predecessor {
  const { id, nodeId, nodeName } = allocation;
  const status = reader.get(NODES, nodeId)?.status;
  const isReachable = status === 'ready' || status === 'initializing';
  const isRunning = isReachable && hasLiveTasks(allocation);
  return { id, nodeId, nodeName, isRunning, isReachable, wasSetUp: wasSetUp(allocation) };
}

function hasLiveTasks({ clientStatus, taskStates }: Allocation): boolean {
  // An allocation fails with its first task, while the others and its poststop tasks still run.
  if (clientStatus === 'failed') return Object.values(taskStates).some(({ state }) => state !== 'dead');
  return clientStatus !== 'complete' && clientStatus !== 'lost';
}
