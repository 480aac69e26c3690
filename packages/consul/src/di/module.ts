import { AgentAddresses, AgentIdentity, HttpListenerSwitch, Reloadable } from '@steppe/agent-core/di';
import { LocalMember } from '@steppe/agent-core/internal';
import { ClientRuntime } from '@steppe/client/di';
import { ServerFinder } from '@steppe/client/internal';
import { consulSettings } from '@steppe/config/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, namedLogger, optional, provide, Random, Startable, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { LazyPart } from '../lazy-part.js';

type Advertisement = Startable & Reloadable;
const Advertisement = token<Advertisement>('@steppe/consul/Advertisement');

/** `undefined` if the agent does not look for its servers in Consul. */
type Finder = (Startable & NonNullable<ServerFinder>) | undefined;
const Finder = token<Finder>('@steppe/consul/Finder');

export const COMMON = { config: AgentConfig, clock: Clock, random: Random, logger: namedLogger('consul') } as const;

/** Registers the agent in Consul, and finds the servers of a client agent. Without Consul, it loads nothing. */
export const consulModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Advertisement),
    {
      ...COMMON,
      identity: AgentIdentity,
      addresses: AgentAddresses,
      listener: optional(HttpListenerSwitch),
      member: optional(LocalMember),
      node: optional(ClientRuntime),
    },
    ({ config, identity, addresses, listener, member, node, ...deps }) => {
      const settings = consulSettings(config);
      const part = new LazyPart('registration in Consul', 'listen', async () => {
        if (!settings?.autoAdvertise) return undefined;
        const { Advertiser } = await import('../advertise/advertiser.js');
        const { serverId } = identity;
        const agent = {
          hasHttpListener: listener?.isOn ?? true,
          nodeId: node?.nodeId,
          server: member && serverId !== undefined ? { id: serverId, addresses, member: member.local() } : undefined,
        };
        return new Advertiser({ config, settings, agent }, deps);
      });
      return Object.assign(part, { reload: async (next: AgentConfig) => (await part.loaded)?.reload(next) });
    },
  );
  bind(Startable).toService(Advertisement);
  bind(Reloadable).toService(Advertisement);

  provide(bind(Finder), COMMON, ({ config, ...deps }) => {
    const settings = consulSettings(config);
    // An agent with both roles learns the servers from its own.
    if (!settings?.clientAutoJoin || config.server.enabled) return undefined;
    const part = new LazyPart('servers in Consul', 'membership', async () => {
      const { ClientJoiner } = await import('../join/client-joiner.js');
      return new ClientJoiner({ settings, region: config.region }, deps);
    });
    return Object.assign(part, {
      async *find(lifetime: { readonly signal: AbortSignal }) {
        yield* (await part.loaded)?.find(lifetime) ?? [];
      },
    });
  });
  bind(ServerFinder).toService(Finder);
  provide(
    bind(Startable),
    { finder: Finder },
    ({ finder }) => finder ?? new LazyPart('servers in Consul', 'membership', async () => undefined),
  );
});
