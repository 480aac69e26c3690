import type { Node, NodeStatus } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { hasOpenWindow } from '@steppe/scheduler/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { hasNodePool } from '../jobs/node-pools.js';
import { jobVersion } from '../scheduling/job-rows.js';

const STATUSES: readonly string[] = ['initializing', 'ready', 'down', 'disconnected'] satisfies NodeStatus[];

export const isNodeStatus = (text: string): text is NodeStatus => STATUSES.includes(text);

export const isDownOrDisconnected = ({ status }: Node): boolean => status === 'down' || status === 'disconnected';

/** The next status of a node that reports its own status. */
export function nextStatus(reader: StateReader, node: Node, reported: NodeStatus): NodeStatus {
  if (reported !== 'ready') return reported;
  if (node.status === 'disconnected') return 'initializing';
  if (node.status !== 'initializing') return 'ready';
  if (!hasNodePool(reader, node.nodePool)) return 'initializing';
  // A node that missed heartbeats must report its allocations before it gets new ones.
  const { lastMissedHeartbeatIndex = 0, lastAllocUpdateIndex = 0 } = node;
  const isInformed = lastMissedHeartbeatIndex === 0 || lastAllocUpdateIndex > lastMissedHeartbeatIndex;
  return isInformed || allTerminal(reader, node.id) ? 'ready' : 'initializing';
}

const allTerminal = (reader: StateReader, nodeId: string): boolean =>
  [...reader.find(ALLOCATIONS, 'node', nodeId)].every(isTerminalAllocation);

/** Whether an allocation of the node may still reconnect. */
export function mayReconnect(reader: StateReader, nodeId: string, nowMs: number): boolean {
  return [...reader.find(ALLOCATIONS, 'node', nodeId)].some((allocation) => {
    const { namespace, jobId, jobModifyIndex, taskGroup } = allocation;
    const job = jobVersion(reader, { namespace, id: jobId }, jobModifyIndex);
    const group = job?.taskGroups.find(({ name }) => name === taskGroup);
    return hasOpenWindow(allocation, group, nowMs);
  });
}

export const needsEvaluations = (before: NodeStatus, after: NodeStatus): boolean =>
  before !== after && (after === 'down' || after === 'ready' || before === 'disconnected' || after === 'disconnected');
