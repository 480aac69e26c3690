import { Clock, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AllocLink, ClientRuntime, ServerLink, VolumeLink } from '@steppe/client/di';
import { CsiLink, CsiService, IngressLink, UploadLink } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import {
  ReverseLink,
  ReverseLinkOptions,
  ReverseRpcContribution,
  ReverseSelf,
  ReverseServers,
  RpcClient,
} from '@steppe/rpc/di';
import { RpcAllocLink } from '../client/rpc-alloc-link.js';
import { csiEndpoints, rpcCsiLink } from '../client/rpc-csi-link.js';
import { ingressEndpoints, rpcIngressLink } from '../client/rpc-ingress-link.js';
import { rpcUploadLink } from '../client/rpc-upload-link.js';
import { RpcVolumeLink } from '../client/rpc-volume-link.js';
import { RpcServerLink } from '../client/rpc-server-link.js';
import { VolumeChanges } from '../client/volume-changes.js';
import { AgentClock } from '../clock/agent-clock.js';
import { TimedServerLink } from '../clock/timed-server-link.js';
import { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
import { DiskSender } from '../client/disk-sender.js';
import { AgentIdentity } from './tokens.js';

/** A client that is connected to a dead server is unreachable, so it checks the connection more often. */
const REVERSE_PING_MS = 5_000;

/** The RPC between a client node and its servers, in both directions. */
export const clientLinksModule = new ContainerModule(({ bind, onActivation }) => {
  provide(bind(VolumeChanges), { clock: Clock }, ({ clock }) => new VolumeChanges(clock));
  provide(
    bind(VolumeLink),
    { rpc: RpcClient, changes: VolumeChanges },
    ({ rpc, changes }) => new RpcVolumeLink(rpc, changes),
  );
  provide(bind(CsiLink), { rpc: RpcClient }, ({ rpc }) => rpcCsiLink(rpc));
  provide(bind(ReverseRpcContribution), { csi: optional(CsiService) }, ({ csi }) => csiEndpoints(csi));
  provide(bind(IngressLink), { rpc: RpcClient }, ({ rpc }) => rpcIngressLink(rpc));
  bind(ReverseRpcContribution).toDynamicValue((context) =>
    ingressEndpoints(() => context.get(ClientRuntime), context.get(Clock)),
  );
  bind(UploadLink).toDynamicValue((context) => rpcUploadLink(context.get(RpcClient), () => context.get(ClientRuntime)));
  provide(
    bind(AllocLink),
    { rpc: RpcClient, logger: namedLogger('client'), volumes: VolumeChanges },
    ({ rpc, logger, volumes }) => new RpcAllocLink(rpc, logger, volumes),
  );
  provide(
    bind(ServerLink),
    { rpc: RpcClient, identity: AgentIdentity, clock: AgentClock, logger: namedLogger('client') },
    ({ rpc, identity, clock, logger }) =>
      // The leader measures the clocks of servers, and more often.
      identity.roles.server
        ? new RpcServerLink(rpc, logger, { isOfServer: true })
        : new TimedServerLink(rpc, clock, logger),
  );
  provide(
    bind(ReverseSelf),
    { identity: AgentIdentity, client: ClientRuntime },
    ({ identity: { region }, client }) =>
      () => {
        // Servers refuse a node that they do not know. One that has had a region can be called even without a leader.
        const pending = client.pendingRegistration();
        if (pending !== undefined && client.region.epoch === '') return undefined;
        // A copy of a machine would take the calls for the original, so the servers get the chance to say so.
        if (pending !== undefined && (pending.failure === undefined || client.heldBack() !== undefined))
          return undefined;
        return { identity: { role: 'client' as const, region, id: client.nodeId }, secret: client.nodeSecret };
      },
  );
  onActivation(ReverseLink, (context, link) => {
    // Servers list the node from now on, so it must not stay unreachable until the link's next attempt.
    context.get(ClientRuntime).onDidContact(() => link.wake());
    return link;
  });
  provide(
    bind(ReverseServers),
    { client: ClientRuntime },
    ({ client }) =>
      () =>
        // Each server would refuse the session, and both sides would log it.
        client.isRefused() ? [] : client.servers(),
  );
  provide(bind(ReverseLinkOptions), { config: AgentConfig }, ({ config: { rpc } }) => ({
    dialTimeoutMs: rpc.dialTimeoutMs,
    keepAliveIntervalMs: Math.min(rpc.keepAliveIntervalMs, REVERSE_PING_MS),
    keepAliveTimeoutMs: Math.min(rpc.connectionWriteTimeoutMs, REVERSE_PING_MS),
  }));
  provide(bind(ReverseRpcContribution), { relayed: RelayedRequestHandler }, ({ relayed: { reverse } }) => reverse);
  provide(bind(DiskSender), { client: ClientRuntime }, ({ client }) => new DiskSender(client));
  bind(ReverseRpcContribution).toService(DiskSender);
  bind(Startable).toService(DiskSender);
});
