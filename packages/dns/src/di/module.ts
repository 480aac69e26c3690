import { Reloadable } from '@steppe/agent-core/di';
import { ClientRuntime, TaskApi } from '@steppe/client/di';
import { TaskNameServer } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { RpcClient } from '@steppe/rpc/di';
import { Clock, Metrics, namedLogger, optional, provide, Random, Startable, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { DnsServer } from '../dns-server.js';
import { LoadStateSource } from './tokens.js';

type Dns = Startable & Reloadable & NonNullable<TaskNameServer>;
const Dns = token<Dns>('@steppe/dns/Dns');
/** Resolves the client on use, because it depends on the name server. */
const FindClient = token<() => ClientRuntime | undefined>('@steppe/dns/FindClient');

/** Answers DNS queries for services. Without `dns.enabled`, it loads nothing. */
export const dnsModule = new ContainerModule(({ bind }) => {
  bind(FindClient).toDynamicValue((context) => () => context.get(ClientRuntime, { optional: true }));
  provide(
    bind(Dns),
    {
      config: AgentConfig,
      loadStateSource: optional(LoadStateSource),
      api: optional(TaskApi),
      findClient: FindClient,
      rpc: RpcClient,
      clock: Clock,
      random: Random,
      metrics: Metrics,
      logger: namedLogger('dns'),
    },
    ({ config, loadStateSource, api, findClient, ...deps }): Dns => {
      let server: DnsServer | undefined;
      return {
        name: 'DNS',
        // Starts before the client node, whose tasks need it, and stops after it.
        phase: 'membership',
        start: async () => {
          if (!config.dns.enabled) return;
          const client = findClient();
          const services = (await loadStateSource?.()) ?? (api && client && { api, client });
          if (services === undefined) return;
          const loaded = await import('../dns-server.js');
          server = new loaded.DnsServer(config, { ...deps, services, client });
          await server.start();
        },
        stop: async () => server?.stop(),
        reload: async (next) => server?.reload(next),
        address: async () => server?.addressForTasks(),
      };
    },
  );
  bind(Startable).toService(Dns);
  bind(Reloadable).toService(Dns);
  provide(bind(TaskNameServer), { config: AgentConfig, dns: Dns }, ({ config, dns }) =>
    config.dns.enabled ? dns : undefined,
  );
});
