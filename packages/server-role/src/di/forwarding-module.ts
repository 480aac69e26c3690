import { AgentIdentity, TargetResolver } from '@steppe/agent-core/di';
import { RelayedRequestHandler, StalledAgents, TokenSubstitution } from '@steppe/agent-core/internal';
import { ClientRuntime } from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { Membership } from '@steppe/gossip/di';
import { awaitLeader, RPC_HOLD_MS } from '@steppe/region/internal';
import { ReverseSessions, RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, optional, provide, Random } from '@steppe/runtime/di';
import { ALLOCATIONS, NODE_SECRETS, NODES } from '@steppe/state/internal';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ForeignTokens } from '../authentication/foreign-tokens.js';
import { LeaderRetry } from '../cluster/leader-retry.js';
import { NodeTokens } from '../cluster/node-tokens.js';
import { ServerPeers } from '../cluster/server-peers.js';
import { ServerTargets } from '../cluster/server-targets.js';
import { ReportedStalls } from '../cluster/stalled-agents.js';
import { NodeConnections } from '../rpc/node-connections.js';

/** Finds the agent that handles a request. */
export const forwardingModule = new ContainerModule(({ bind }) => {
  provide(
    bind(NodeConnections),
    {
      identity: AgentIdentity,
      sessions: ReverseSessions,
      peers: ServerPeers,
      rpc: RpcClient,
      clock: Clock,
      logger: namedLogger('nomad'),
    },
    ({ identity, ...deps }) => new NodeConnections({ region: identity.region, ...deps }),
  );
  provide(bind(NodeTokens), { state: StateStore, foreign: ForeignTokens }, (deps) => new NodeTokens(deps));
  provide(
    bind(ReportedStalls),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      state: StateStore,
      sessions: ReverseSessions,
      membership: Membership,
      peers: ServerPeers,
      clock: Clock,
    },
    ({ config, identity: { region }, state, ...deps }) =>
      new ReportedStalls({
        ...deps,
        region,
        isAclEnabled: config.acl.enabled === true,
        nodeKey: (id) => state.snapshot().get(NODE_SECRETS, id)?.digest,
      }),
  );
  bind(StalledAgents).toService(ReportedStalls);
  bind(RpcContribution).toService(ReportedStalls);
  provide(
    bind(TargetResolver),
    {
      identity: AgentIdentity,
      client: optional(ClientRuntime),
      peers: ServerPeers,
      connections: NodeConnections,
      stalls: ReportedStalls,
      leadership: Leadership,
      state: StateStore,
      clock: Clock,
      random: Random,
    },
    ({ identity, client, peers, connections, stalls, leadership, state, clock, random }) =>
      new ServerTargets({
        identity,
        localNodeId: () => client?.nodeId,
        peers,
        connections,
        stalls,
        leaderId: () => leadership.leader()?.id,
        leader: () => awaitLeader(leadership, { clock, timeoutMs: RPC_HOLD_MS }),
        leaderRetry: () => new LeaderRetry(leadership, clock),
        node: (id) => state.snapshot().get(NODES, id),
        nodes: () => state.snapshot().rows(NODES),
        nodeOfAllocation: (id) => state.snapshot().get(ALLOCATIONS, id)?.nodeId,
        namespaceOfAllocation: (id) => state.snapshot().get(ALLOCATIONS, id)?.namespace,
        random,
      }),
  );
  bind(RpcContribution).toService(RelayedRequestHandler);
  bind(TokenSubstitution).toService(NodeTokens);
});
