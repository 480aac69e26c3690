import {
  AllocAwaitIngress,
  AllocGetAllocs,
  AllocRead,
  AllocSignIdentities,
  NodeGetClientAllocs,
  NodeGetVolumes,
  NodeRegister,
  NodeUpdateAlloc,
  NodeUpdateStatus,
  NodeUpdateVolumes,
  NodeWatchAllocs,
  StatusHasNodeConnection,
  StatusPing,
  type AgentClock,
} from '@steppe/agent-core/internal';
import type { HeartbeatReply, NodeCredentials } from '@steppe/domain';
import {
  awaitLeader,
  RPC_HOLD_MS,
  type CsiAttachments,
  type IngressWaits,
  type NodeAdmission,
  type NodeVolumes,
  type RegionUsage,
  type RestartSlots,
  type SelfDrains,
} from '@steppe/region/internal';
import type { AllocReports, NodeAllocations, NodeRegistry } from '@steppe/region';
import {
  rpcEndpoint,
  rpcStreamEndpoint,
  type RpcCallContext,
  type RpcClient,
  type RpcContribution,
  type RpcEndpoint,
  type RpcMethod,
} from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import type { Leadership } from '@steppe/state';
import { Secret } from '@steppe/values';
import type { AddressEndpoints } from '../addresses/address-endpoints.js';
import { withSeenAddress } from '../addresses/machine-addresses.js';
import { LeaderRetry } from '../cluster/leader-retry.js';
import { csiClaimEndpoint } from './csi-claim-endpoint.js';
import { drainEndpoints } from './drain-endpoints.js';
import type { EvictionGuard } from './eviction-guard.js';
import type { NodeConnections } from './node-connections.js';
import { plannedRestartEndpoints } from './planned-restart-endpoints.js';
import { restartEndpoints } from './restart-endpoints.js';
import { usageEndpoints } from './usage-endpoints.js';
import { watchAllocations } from './watch-allocations.js';

export interface ClusterEndpointsDeps {
  readonly serverId: string;
  readonly nodes: NodeRegistry;
  readonly admission: NodeAdmission;
  readonly allocations: NodeAllocations;
  readonly reports: AllocReports;
  readonly volumes: NodeVolumes;
  readonly drains?: SelfDrains;
  readonly restartSlots?: RestartSlots;
  readonly ingressWaits?: IngressWaits;
  readonly attachments?: CsiAttachments;
  readonly usage?: RegionUsage;
  readonly addresses?: Pick<AddressEndpoints, 'admit'>;
  readonly guard?: Pick<EvictionGuard, 'keyOf'>;
  readonly connections: NodeConnections;
  readonly leadership: Leadership;
  readonly rpc: RpcClient;
  /** Maps the inner RPC address of each server to its outer one, if it has one. */
  readonly outerServers?: () => HeartbeatReply['outerServers'];
  readonly ownClock?: Pick<AgentClock, 'stamp'>;
  readonly clock: Clock;
}

/** Timeout of a forwarded call whose caller has no deadline. */
const FORWARD_TIMEOUT_MS = 10_000;

/** Handles RPCs from other servers and client nodes, except forwarded API requests. */
export class ClusterEndpoints implements RpcContribution {
  readonly endpoints: readonly RpcEndpoint[];

  constructor(deps: ClusterEndpointsDeps) {
    const { serverId, nodes, admission, allocations, reports, volumes, connections, leadership, rpc, clock } = deps;
    const onLeader =
      <Request, Reply>(
        method: RpcMethod<Request, Reply>,
        handle: (request: Request, context: RpcCallContext) => Promise<Reply>,
        maxTimeoutMs = Infinity,
      ) =>
      async (request: Request, context: RpcCallContext): Promise<Reply> => {
        const { peer } = context;
        // Calls are forwarded only once, so that two servers that consider each other the leader do not create a loop.
        const isForwarded = peer.role === 'server' && peer.id !== serverId;
        if (leadership.isLeader || isForwarded) return handle(request, context);
        const { signal } = context;
        const deadlineMs = clock.monotonic() + (context.timeoutMs ?? FORWARD_TIMEOUT_MS);
        const retry = new LeaderRetry(leadership, clock);
        let leader = await awaitLeader(leadership, { clock, timeoutMs: RPC_HOLD_MS, signal });
        while (leader.id !== serverId) {
          try {
            const timeoutMs = Math.min(maxTimeoutMs, deadlineMs - clock.monotonic());
            return await rpc.call(leader.rpcAddress, method, request, { signal, timeoutMs });
          } catch (error) {
            leader = await retry.next(error, signal);
          }
        }
        return handle(request, context);
      };
    // The leader answers these at once, so a frozen one must not hold them for the wait time of a blocking query.
    const leaderAllocs = onLeader(
      NodeGetClientAllocs,
      (request, { signal }) => allocations.indexes(credentials(request), { signal, ...request }),
      FORWARD_TIMEOUT_MS,
    );
    const leaderVolumes = onLeader(
      NodeGetVolumes,
      (request, { signal }) => volumes.list(credentials(request), { signal, ...request }),
      FORWARD_TIMEOUT_MS,
    );
    const stamp = (reply: HeartbeatReply): HeartbeatReply => {
      const outerServers = deps.outerServers?.();
      return { ...(deps.ownClock?.stamp(reply) ?? reply), ...(outerServers && { outerServers }) };
    };
    const register = onLeader(NodeRegister, ({ node, secretId, ...request }) => {
      const write = (): Promise<HeartbeatReply> => admission.register(node, new Secret(secretId), request);
      return (deps.addresses?.admit(node, write) ?? write()).then(stamp);
    });
    const updateStatus = onLeader(
      NodeUpdateStatus,
      async ({ nodeId, secretId, status, description, machine, heldIdentity, certificateKey }) => {
        const reply = await nodes.updateStatus(nodeId, new Secret(secretId), status, description, machine);
        if (certificateKey) await admission.noteCertificate(nodeId, certificateKey);
        return stamp(heldIdentity === undefined ? reply : await admission.withIdentity(reply, nodeId, heldIdentity));
      },
    );
    // A node that could name its own key could have that of another machine revoked.
    const withKey = <Request>(request: Request, { peer }: RpcCallContext): Request =>
      peer.role === 'server' ? request : { ...request, certificateKey: deps.guard?.keyOf(peer) ?? '' };
    this.endpoints = [
      rpcEndpoint(StatusPing, async () => ({ pong: true, resolvesTokenReferences: true }) as const),
      rpcEndpoint(StatusHasNodeConnection, async ({ nodeId }) => ({
        establishedMs: connections.establishedMs(nodeId) ?? null,
        ...(connections.isReconnecting(nodeId) && { isReconnecting: true }),
      })),
      // Checked before the call is forwarded, because the leader then sees only a server.
      rpcEndpoint(NodeRegister, (request, context) =>
        register(
          context.peer.role === 'server'
            ? request
            : {
                ...withKey(request, context),
                isOfServer: false,
                node: withSeenAddress(request.node, context.peer.remoteAddress),
              },
          context,
        ),
      ),
      rpcEndpoint(NodeUpdateStatus, (request, context) => updateStatus(withKey(request, context), context)),
      rpcEndpoint(NodeGetClientAllocs, (request, context) => {
        // The first list determines which allocations a node keeps, so it must come from the leader and not from a
        // server that may lag behind.
        if (request.minIndex === 0) return leaderAllocs(request, context);
        return allocations.poll(credentials(request), { signal: context.signal, ...request });
      }),
      rpcStreamEndpoint(NodeWatchAllocs, (request, { signal }) =>
        watchAllocations(credentials(request), { signal, ...request }, deps),
      ),
      rpcEndpoint(AllocGetAllocs, async (request, { signal }) => ({
        allocations: await allocations.allocations(credentials(request), { signal, ...request }),
      })),
      rpcStreamEndpoint(AllocRead, async function* (request, { signal }) {
        const query = { ...request, ids: [request.allocId], signal };
        yield Buffer.from(JSON.stringify(await allocations.allocations(credentials(request), query)));
      }),
      rpcEndpoint(AllocSignIdentities, async ({ allocId, names, minIndex, ...proof }, { signal }) => ({
        identities: await allocations.signIdentities(credentials(proof), { allocId, names, minIndex, signal }),
      })),
      rpcEndpoint(
        NodeUpdateAlloc,
        onLeader(NodeUpdateAlloc, async ({ reports: received, epoch, ...proof }) => {
          await reports.report(credentials(proof), received, epoch);
          return null;
        }),
      ),
      rpcEndpoint(
        AllocAwaitIngress,
        onLeader(AllocAwaitIngress, async (request, { signal }) => {
          await deps.ingressWaits?.untilDropped(credentials(request), request, signal);
          return null;
        }),
      ),
      rpcEndpoint(NodeGetVolumes, async (request, context) => {
        // A blocking query waits here, so that the leader does not hold one for every node.
        if (request.minIndex > 0) {
          const local = await volumes.list(credentials(request), { signal: context.signal, ...request });
          if (local.index >= request.minIndex) return local;
        }
        // The first list, or this server is behind the node.
        return leaderVolumes({ ...request, minIndex: 0 }, context);
      }),
      rpcEndpoint(
        NodeUpdateVolumes,
        onLeader(NodeUpdateVolumes, async ({ reports: received, ...proof }) => {
          await volumes.report(credentials(proof), received);
          return null;
        }),
      ),
      ...plannedRestartEndpoints(nodes, onLeader),
      ...(deps.drains === undefined ? [] : drainEndpoints(deps.drains, onLeader)),
      ...(deps.restartSlots === undefined ? [] : restartEndpoints(deps.restartSlots, onLeader)),
      ...(deps.attachments === undefined ? [] : [csiClaimEndpoint(deps.attachments, onLeader)]),
      ...(deps.usage === undefined ? [] : usageEndpoints(deps.usage, onLeader)),
    ];
  }
}

const credentials = ({
  nodeId,
  secretId,
}: {
  readonly nodeId: string;
  readonly secretId: string;
}): NodeCredentials => ({
  id: nodeId,
  secret: new Secret(secretId),
});
