import { NodeAnnounceRestart, NodeGetRestartLosses } from '@steppe/agent-core/internal';
import type { NodeRegistry } from '@steppe/region';
import { rpcEndpoint, type RpcEndpoint } from '@steppe/rpc';
import { credentials, type OnLeader } from './drain-endpoints.js';

/** Endpoints for nodes whose agents restart. */
export const plannedRestartEndpoints = (nodes: NodeRegistry, onLeader: OnLeader): readonly RpcEndpoint[] => [
  rpcEndpoint(
    NodeAnnounceRestart,
    onLeader(NodeAnnounceRestart, (request) => nodes.announceRestart(credentials(request), request.isPause)),
  ),
  rpcEndpoint(
    NodeGetRestartLosses,
    onLeader(NodeGetRestartLosses, async (request) =>
      nodes.findRestartLosses(credentials(request), request.sinceIndex),
    ),
  ),
];
