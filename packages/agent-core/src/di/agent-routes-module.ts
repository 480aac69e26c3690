import { AgentConfig } from '@steppe/config/di';
import { ConsoleEntry } from '@steppe/extension';
import { MountedRoutes } from '@steppe/http/internal';
import { LogExporter, LogHub, LogStream } from '@steppe/log-stream/di';
import { Profiler } from '@steppe/profiling/di';
import { Clock, many, namedLogger, optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ConsoleEntries } from '../console/console-entries.js';
import { buildServiceLinks } from '../console/service-links.js';
import { HealthMonitor } from '../health/health-monitor.js';
import { readHostData } from '../host/host-data.js';
import { Reloader } from '../reload/reloader.js';
import { ConsoleRoutes } from '../routes/console-routes.js';
import { DebugPprofRoutes } from '../routes/debug-pprof-routes.js';
import { HealthRoutes } from '../routes/health-routes.js';
import { HeapSnapshotRoutes } from '../routes/heap-snapshot-routes.js';
import { HostRoutes } from '../routes/host-routes.js';
import { LogLevelRoutes } from '../routes/log-level-routes.js';
import { MonitorRoutes } from '../routes/monitor-routes.js';
import { OpenApiRoutes } from '../routes/openapi-routes.js';
import { PprofRoutes } from '../routes/pprof-routes.js';
import { ReloadRoutes } from '../routes/reload-routes.js';
import { SelfRoutes } from '../routes/self-routes.js';
import { UiRoutes } from '../routes/ui-routes.js';
import {
  AgentHost,
  AgentIdentity,
  ClientPauseGuard,
  HttpRouteContribution,
  LocalMember,
  ServerPauseGuard,
  StatsSection,
} from './tokens.js';

/** Routes about the agent itself. */
export const agentRoutesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SelfRoutes),
    { reloader: Reloader, membership: optional(LocalMember), sections: many(StatsSection), host: AgentHost },
    ({ reloader, membership, sections, host: { extensions } }) =>
      new SelfRoutes({ config: () => reloader.config, member: () => membership?.local(), sections, extensions }),
  );
  bind(HttpRouteContribution).toService(SelfRoutes);
  provide(
    bind(HealthRoutes),
    { identity: AgentIdentity, monitor: HealthMonitor },
    ({ identity, monitor }) => new HealthRoutes({ region: identity.region }, { monitor }),
  );
  bind(HttpRouteContribution).toService(HealthRoutes);
  provide(
    bind(HostRoutes),
    { host: AgentHost },
    ({ host }) => new HostRoutes({ read: () => readHostData({ environment: host.environment }) }),
  );
  bind(HttpRouteContribution).toService(HostRoutes);
  provide(
    bind(MonitorRoutes),
    { config: AgentConfig, log: LogStream, exporter: LogExporter, clock: Clock },
    ({ config: { logStream }, log: { hub, history }, exporter, clock }) =>
      new MonitorRoutes(logStream, { hub, exporter, history, clock }),
  );
  bind(HttpRouteContribution).toService(MonitorRoutes);
  provide(bind(LogLevelRoutes), { hub: LogHub, logger: namedLogger('agent') }, (deps) => new LogLevelRoutes(deps));
  bind(HttpRouteContribution).toService(LogLevelRoutes);
  provide(bind(PprofRoutes), { profiler: Profiler }, ({ profiler }) => new PprofRoutes({ profiler }));
  bind(HttpRouteContribution).toService(PprofRoutes);
  provide(
    bind(HeapSnapshotRoutes),
    {
      config: AgentConfig,
      profiler: Profiler,
      server: optional(ServerPauseGuard),
      client: optional(ClientPauseGuard),
      clock: Clock,
      logger: namedLogger('agent'),
    },
    ({ config: { dataDir }, server, client, ...deps }) =>
      // The client's guard comes last, because it announces the pause, which no other guard may refuse afterwards.
      new HeapSnapshotRoutes(
        { directory: dataDir || undefined },
        { ...deps, guards: [server ?? [], client ?? []].flat() },
      ),
  );
  bind(HttpRouteContribution).toService(HeapSnapshotRoutes);
  provide(
    bind(DebugPprofRoutes),
    { config: AgentConfig, profiler: Profiler },
    ({ config: { enableDebug }, profiler }) => new DebugPprofRoutes({ enabled: enableDebug }, { profiler }),
  );
  bind(HttpRouteContribution).toService(DebugPprofRoutes);
  provide(bind(OpenApiRoutes), { mounted: MountedRoutes }, ({ mounted }) => new OpenApiRoutes(mounted));
  bind(HttpRouteContribution).toService(OpenApiRoutes);
  provide(bind(ReloadRoutes), { reloader: Reloader }, ({ reloader }) => new ReloadRoutes(reloader));
  bind(HttpRouteContribution).toService(ReloadRoutes);
  provide(
    bind(ConsoleEntries),
    { config: AgentConfig, host: AgentHost, entries: many(ConsoleEntry), logger: namedLogger('agent') },
    ({ config: { ui }, host: { consoleFolder }, entries, logger }) =>
      new ConsoleEntries(
        ui.enabled && consoleFolder !== undefined ? [...entries, ...buildServiceLinks(ui, logger)] : [],
      ),
  );
  provide(
    bind(ConsoleRoutes),
    { entries: ConsoleEntries, logger: namedLogger('http') },
    (deps) => new ConsoleRoutes(deps),
  );
  bind(HttpRouteContribution).toService(ConsoleRoutes);
  provide(
    bind(UiRoutes),
    { config: AgentConfig, host: AgentHost, entries: ConsoleEntries },
    ({ config: { acl, region, ui }, host: { consoleFolder }, entries }) =>
      new UiRoutes(ui.enabled ? consoleFolder : undefined, { aclEnabled: acl.enabled === true, region, entries }),
  );
  bind(HttpRouteContribution).toService(UiRoutes);
});
