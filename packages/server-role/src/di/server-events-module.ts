import { AgentIdentity } from '@steppe/agent-core/di';
import { parseServerMember } from '@steppe/gossip';
import { Membership } from '@steppe/gossip/di';
import { RecentEvents, ServerEvents } from '@steppe/region/internal';
import { defineRpcMethod, rpcEndpoint } from '@steppe/rpc';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { Leadership } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import * as v from 'valibot';

const ASK_TIMEOUT_MS = 3_000;
const StatusRecentEvents = defineRpcMethod<null, unknown>('Status.RecentEvents', {
  callers: ['server'],
  schema: v.null(),
});

/** The recent events of servers, and their exchange. */
export const serverEventsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(ServerEvents),
    {
      identity: AgentIdentity,
      membership: Membership,
      rpc: RpcClient,
      events: RecentEvents,
      leadership: Leadership,
      clock: Clock,
      logger: namedLogger('nomad'),
    },
    ({ identity, membership, rpc, ...deps }) =>
      new ServerEvents({
        ...deps,
        servers: () =>
          membership
            .members()
            .flatMap((member) => parseServerMember(member) ?? [])
            .filter(({ region }) => region === identity.region)
            .map(({ id, member: { name, status }, peerAddress }) => ({
              id,
              name,
              status,
              address: peerAddress,
              // The pool may still list this server under an earlier name.
              isSelf: id === identity.serverId && status === 'alive',
            })),
        ask: (address) => rpc.call(address, StatusRecentEvents, null, { timeoutMs: ASK_TIMEOUT_MS }),
      }),
  );
  bind(Startable).toService(ServerEvents);
  provide(bind(RpcContribution), { events: ServerEvents }, ({ events }) => ({
    endpoints: [rpcEndpoint(StatusRecentEvents, async () => events.share())],
  }));
});
