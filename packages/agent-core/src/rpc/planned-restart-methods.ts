import type { RestartGrant, RestartLoss } from '@steppe/domain/internal';
import { count, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import { nodeRequest, type NodeProof } from './node-request.js';

const callers = ['server', 'client'] as const;

/** Asks the leader to wait for the calling node, whose agent is about to restart. Idempotent. */
export const NodeAnnounceRestart = defineRpcMethod<NodeProof, RestartGrant>('Node.AnnounceRestart', {
  callers,
  schema: nodeRequest({}),
});

const LOSSES_REQUEST = nodeRequest({ sinceIndex: count });

/** What a restart has cost the calling node. */
export const NodeGetRestartLosses = defineRpcMethod<Infer<typeof LOSSES_REQUEST>, readonly RestartLoss[]>(
  'Node.GetRestartLosses',
  {
    callers,
    schema: LOSSES_REQUEST,
  },
);
