import { TokenResolver } from '@steppe/acl/di';
import { ClientMetrics, UsageSampler } from '@steppe/client/internal';
import { ClientRuntime, Fingerprinter, TaskApi } from '@steppe/client/di';
import { drainSettings } from '@steppe/config/internal';
import { AgentConfig } from '@steppe/config/di';
import { INSTALLED_VERSION, isClientTerminal } from '@steppe/domain/internal';
import { MountedRoutes } from '@steppe/http/internal';
import { RpcClient } from '@steppe/rpc/di';
import { Clock, many, MetricSource, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { reservedName } from '@steppe/values/internal';
import { ContainerModule } from 'inversify';
import {
  FingerprintCheck,
  HeartbeatCheck,
  KnownServersCheck,
  RegionCheck,
  RegistrationCheck,
} from '../client/client-checks.js';
import { ClientStats } from '../client/client-stats.js';
import { NodePauseGuard } from '../client/node-pause-guard.js';
import { RestartAnnouncer } from '../client/restart-link.js';
import { ShutdownDrain } from '../client/shutdown-drain.js';
import { TaskApiCalls } from '../client/task-api-calls.js';
import { UsageReporter } from '../client/usage-reporter.js';
import { progressCheck } from '../health/progress-check.js';
import { clientDir } from '../identity/create-identity.js';
import { InstalledVersion } from '../identity/installed-version.js';
import { ClientDeparture } from '../leave/client-departure.js';
import { LeaveRequests } from '../leave/leave-requests.js';
import { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
import { ClientKeys } from '../rpc/client-keys.js';
import { AgentIdentity, ClientPauseGuard, HealthCheck, Reloadable, StatsSection } from './tokens.js';

/** The Task API, the drain on shutdown, and the health, metrics and usage of the node. */
export const clientServicesModule = new ContainerModule(({ bind }) => {
  bind(TaskApi).toDynamicValue((context) => {
    const { acl } = context.get(AgentConfig);
    return new TaskApiCalls({
      relayHandler: context.get(RelayedRequestHandler),
      mounted: context.get(MountedRoutes),
      // Resolved on use, because the client runtime depends on this service.
      resolver: () => (acl.enabled === true ? context.get(TokenResolver) : undefined),
      isLive: (id) =>
        context
          .get(ClientRuntime)
          .allocations()
          .some((state) => state.allocation.id === id && !isClientTerminal(state)),
      regionName: context.get(AgentIdentity).region,
      region: () => context.get(ClientRuntime).region,
      clock: context.get(Clock),
      random: context.get(Random),
    });
  });
  provide(
    bind(RestartAnnouncer),
    { client: ClientRuntime, rpc: RpcClient, logger: namedLogger('client') },
    (deps) => new RestartAnnouncer(deps),
  );
  provide(
    bind(ClientPauseGuard),
    { client: ClientRuntime, announcer: RestartAnnouncer },
    (deps) => new NodePauseGuard(deps),
  );
  provide(
    bind<ShutdownDrain | undefined>(ShutdownDrain),
    { config: AgentConfig, client: ClientRuntime, rpc: RpcClient, clock: Clock, logger: namedLogger('client') },
    ({
      config: {
        client: { drainOnShutdown, maxKillTimeoutMs },
      },
      client,
      rpc,
      clock,
      logger,
    }) => {
      const settings = drainSettings(drainOnShutdown);
      const deps = { client, rpc, clock, logger };
      return settings && new ShutdownDrain({ ...settings, maxKillTimeoutMs }, deps);
    },
  );
  provide(
    bind(Startable),
    { config: AgentConfig, client: ClientRuntime, rpc: RpcClient, clock: Clock, logger: namedLogger('client') },
    ({ config, ...deps }) => {
      const directory = clientDir(config);
      return new LeaveRequests(directory, {
        departure: new ClientDeparture(directory ?? '', deps),
        logger: deps.logger,
      });
    },
  );
  provide(bind(Reloadable), { fingerprinters: many(Fingerprinter) }, ({ fingerprinters }) => ({
    name: 'fingerprints',
    reload: async () => {
      await Promise.all(fingerprinters.map(async (fingerprinter) => fingerprinter.reload?.()));
    },
  }));
  provide(bind(KnownServersCheck), { client: ClientRuntime }, ({ client }) => new KnownServersCheck(client));
  provide(bind(Fingerprinter), { installed: InstalledVersion }, ({ installed }) => ({
    name: reservedName('version'),
    fingerprint: async () => ({ attributes: {} }),
    follow: async (found) => {
      const { attribute } = INSTALLED_VERSION;
      installed.onDidChange((other) =>
        found(other === undefined ? { attributes: {}, removed: [attribute] } : { attributes: { [attribute]: other } }),
      );
    },
  }));
  provide(bind(Fingerprinter), { keys: ClientKeys }, ({ keys }) => keys.fingerprinter);
  bind(HealthCheck).toService(KnownServersCheck);
  provide(bind(HealthCheck), { client: ClientRuntime }, ({ client }) => new RegionCheck(client));
  provide(bind(HealthCheck), { client: ClientRuntime }, ({ client }) => new HeartbeatCheck(client));
  provide(bind(HealthCheck), { client: ClientRuntime }, ({ client }) => progressCheck('client', () => client.stall()));
  provide(bind(HealthCheck), { client: ClientRuntime }, ({ client }) => new FingerprintCheck(client));
  provide(
    bind(HealthCheck),
    { config: AgentConfig, client: ClientRuntime },
    ({ config, client }) => new RegistrationCheck({ devMode: config.devMode && config.server.enabled }, client),
  );
  provide(
    bind(ClientMetrics),
    { config: AgentConfig, client: ClientRuntime },
    ({ config: { telemetry }, client }) => new ClientMetrics(telemetry, client),
  );
  bind(MetricSource).toService(ClientMetrics);
  provide(bind(ClientStats), { client: ClientRuntime }, ({ client }) => new ClientStats(client));
  bind(StatsSection).toService(ClientStats);
  provide(
    bind(Startable),
    { client: ClientRuntime, sampler: UsageSampler, rpc: RpcClient, logger: namedLogger('client') },
    (deps) => new UsageReporter(deps),
  );
});
