import { AgentConfig } from '@steppe/config/di';
import { ConsoleEntry } from '@steppe/extension';
import { MountedRoutes } from '@steppe/http/internal';
import { Profiler } from '@steppe/profiling/di';
import { many, namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ConsoleEntries } from '../console/console-entries.js';
import { buildServiceLinks } from '../console/service-links.js';
import { DebugPprofRoutes } from '../routes/debug-pprof-routes.js';
import { OpenApiRoutes } from '../routes/openapi-routes.js';
import { UiRoutes } from '../routes/ui-routes.js';
import { AgentHost, HttpRouteContribution } from './tokens.js';

/** The routes of `/debug/pprof`, the OpenAPI document and the web console. */
export const agentRoutesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(DebugPprofRoutes),
    { config: AgentConfig, profiler: Profiler },
    ({ config: { enableDebug }, profiler }) => new DebugPprofRoutes({ enabled: enableDebug }, { profiler }),
  );
  bind(HttpRouteContribution).toService(DebugPprofRoutes);
  provide(bind(OpenApiRoutes), { mounted: MountedRoutes }, ({ mounted }) => new OpenApiRoutes(mounted));
  bind(HttpRouteContribution).toService(OpenApiRoutes);
  provide(
    bind(ConsoleEntries),
    { config: AgentConfig, host: AgentHost, entries: many(ConsoleEntry), logger: namedLogger('agent') },
    ({ config: { ui }, host: { consoleFolder }, entries, logger }) =>
      new ConsoleEntries(
        ui.enabled && consoleFolder !== undefined ? [...entries, ...buildServiceLinks(ui, logger)] : [],
      ),
  );
  provide(
    bind(UiRoutes),
    { config: AgentConfig, host: AgentHost, entries: ConsoleEntries },
    ({ config: { acl, region, ui }, host: { consoleFolder }, entries }) =>
      new UiRoutes(ui.enabled ? consoleFolder : undefined, { aclEnabled: acl.enabled === true, region, entries }),
  );
  bind(HttpRouteContribution).toService(UiRoutes);
});
