import { NodeDrainSelf, NodeGetDrain, NodeRejoin, type NodeProof } from '@steppe/agent-core/internal';
import type { NodeCredentials } from '@steppe/domain';
import type { SelfDrains } from '@steppe/region/internal';
import { rpcEndpoint, type RpcCallContext, type RpcEndpoint, type RpcMethod } from '@steppe/rpc';
import { Secret } from '@steppe/values';

type Handler<Request, Reply> = (request: Request, context: RpcCallContext) => Promise<Reply>;

/** Wraps a handler so that it runs on the leader. */
export type OnLeader = <Request, Reply>(
  method: RpcMethod<Request, Reply>,
  handle: Handler<Request, Reply>,
) => Handler<Request, Reply>;

/** Endpoints for nodes that drain themselves. */
export const drainEndpoints = (drains: SelfDrains, onLeader: OnLeader): readonly RpcEndpoint[] => [
  rpcEndpoint(
    NodeDrainSelf,
    onLeader(NodeDrainSelf, async ({ deadlineMs, ignoreSystemJobs, isLeaving = false, ...proof }) => {
      await drains.start(credentials(proof), { deadlineMs, ignoreSystemJobs }, { isLeaving });
      return null;
    }),
  ),
  rpcEndpoint(
    NodeRejoin,
    onLeader(NodeRejoin, async (proof) => {
      await drains.rejoin(credentials(proof));
      return null;
    }),
  ),
  // A server that lags behind would report the end of the previous drain.
  rpcEndpoint(
    NodeGetDrain,
    onLeader(NodeGetDrain, async (proof) => ({ status: drains.status(credentials(proof)) })),
  ),
];

export const credentials = ({ nodeId, secretId }: NodeProof): NodeCredentials => ({
  id: nodeId,
  secret: new Secret(secretId),
});
