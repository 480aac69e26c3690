import type { HeartbeatReply } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { stampFor } from '../backups/region-identity.js';

/** Completes the reply to a registration or a heartbeat with what the state says about the node. */
export function heartbeatReply(
  snapshot: StateSnapshot,
  nodeId: string,
  { heartbeatTtlMs, index, servers }: Pick<HeartbeatReply, 'heartbeatTtlMs' | 'index' | 'servers'>,
): HeartbeatReply {
  const { status = 'initializing', schedulingEligibility = 'eligible' } = snapshot.get(NODES, nodeId) ?? {};
  let allocIndex = 0;
  for (const row of snapshot.find(ALLOCATIONS, 'node', nodeId)) allocIndex = Math.max(allocIndex, row.allocModifyIndex);
  return {
    heartbeatTtlMs,
    index,
    ...(allocIndex > 0 && { allocIndex }),
    servers,
    nodeCount: snapshot.count(NODES),
    status,
    schedulingEligibility,
    ...stampFor(snapshot, nodeId),
  };
}
