import type { Node } from './node.js';

/** Stored as the description of a node's status, which the next heartbeat replaces. */
export const UNHEARD_DESCRIPTION = 'Not heard from since the leader changed or the state was restored';

/** Whether a node is `ready` only because `failover_heartbeat_ttl` has not passed yet. */
export const isUnheard = (node: Pick<Node, 'status' | 'statusDescription'> | undefined): boolean =>
  node?.status === 'ready' && node.statusDescription === UNHEARD_DESCRIPTION;
