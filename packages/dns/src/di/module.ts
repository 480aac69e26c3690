import { Reloadable } from '@steppe/agent-core/di';
import { TaskApi } from '@steppe/client/di';
import { TaskNameServer } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, Metrics, namedLogger, optional, provide, Random, Startable, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { DnsServer } from '../dns-server.js';
import { LoadStateSource } from './tokens.js';

type Dns = Startable & Reloadable & NonNullable<TaskNameServer>;
const Dns = token<Dns>('@steppe/dns/Dns');

/** Answers DNS queries for services. Without `dns.enabled`, it loads nothing. */
export const dnsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Dns),
    {
      config: AgentConfig,
      loadStateSource: optional(LoadStateSource),
      api: optional(TaskApi),
      clock: Clock,
      random: Random,
      metrics: Metrics,
      logger: namedLogger('dns'),
    },
    ({ config, loadStateSource, api, ...deps }): Dns => {
      let server: DnsServer | undefined;
      return {
        name: 'DNS',
        // Starts before the client node, whose tasks need it, and stops after it.
        phase: 'membership',
        start: async () => {
          const services = config.dns?.enabled === true ? ((await loadStateSource?.()) ?? api) : undefined;
          if (services === undefined) return;
          const loaded = await import('../dns-server.js');
          server = new loaded.DnsServer(config, { ...deps, services });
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
    config.dns?.enabled === true ? dns : undefined,
  );
});
