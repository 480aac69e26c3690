import { Clock, many, Metrics, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentConfig } from '@steppe/config/di';
import { redactArguments } from '@steppe/config/internal';
import { LogHub, LogHubOptions, LogSourceOptions, LogStreamOptions } from '@steppe/log-stream/di';
import { ProcessFacts, ProfilerOptions } from '@steppe/profiling/di';
import { anySourceMap } from '@steppe/profiling/internal';
import { parseLogLevel } from '@steppe/runtime';
import { LiveHeap } from '@steppe/runtime/internal';
import { AGENT_SECRET_KEYS } from '@steppe/values/log-values/internal';
import { faultsCheck } from '../health/faults-check.js';
import { HealthMonitor } from '../health/health-monitor.js';
import { NodeProgramWatch } from '../health/node-program-watch.js';
import { OpenFileCounter } from '../health/open-files.js';
import { ProcessLimits } from '../health/process-limits.js';
import { StuckMounts } from '../health/stuck-mounts.js';
import { findBackgroundLog } from '../lifecycle/background-log.js';
import { LogOutput } from '../lifecycle/log-output.js';
import { LogLevelReload } from '../reload/log-level-reload.js';
import { stallFileOf } from '../stalls/earlier-stall.js';
import { RuntimeStats } from '../stats/runtime-stats.js';
import { AgentHost, AgentIdentity, HealthCheck, Reloadable, StatsSection } from './tokens.js';

/** Logs, profiles, health and statistics. */
export const observabilityModule = new ContainerModule(({ bind }) => {
  provide(bind(LogHubOptions), { config: AgentConfig }, ({ config }) => ({
    level: parseLogLevel(config.logLevel) ?? 'info',
    json: config.logJson,
    includeLocation: config.logIncludeLocation,
    redact: AGENT_SECRET_KEYS,
    // The programs are bundles that run without `--enable-source-maps`, so Node.js does not load their source maps.
    findSourceMap: anySourceMap(),
  }));
  provide(
    bind(LogSourceOptions),
    { config: AgentConfig, host: AgentHost, output: LogOutput },
    ({ config, host, output }) => ({
      platform: host.platform,
      currentPath: () => output.filePath ?? findBackgroundLog(config.dataDir),
    }),
  );
  provide(
    bind(LogOutput),
    { config: AgentConfig, host: AgentHost, clock: Clock, metrics: Metrics },
    ({ config, ...deps }) => new LogOutput(config, deps),
  );
  provide(bind(LogStreamOptions), { output: LogOutput }, ({ output }) => output.options);
  provide(bind(LogLevelReload), { hub: LogHub, logger: namedLogger('agent') }, (deps) => new LogLevelReload(deps));
  bind(Reloadable).toService(LogLevelReload);
  provide(
    bind(ProfilerOptions),
    { config: AgentConfig, host: AgentHost },
    ({ config, config: { profiling }, host: { installFolder = '', ownsProcess = false } }) => ({
      installPrefix: installFolder,
      maxSeconds: profiling.maxDurationMs / 1_000,
      stallThresholdMs: profiling.stallThresholdMs,
      stallFile: stallFileOf(config),
      wrapsBlockingCalls: ownsProcess,
      historyMs: profiling.historyMs,
      historyIntervalMs: profiling.historyIntervalMs,
    }),
  );
  provide(bind(ProcessFacts), { host: AgentHost }, ({ host: { process: facts } }) => ({
    argv: redactArguments(facts.argv),
    memoryUsage: () => facts.memoryUsage(),
    activeResources: () => facts.activeResources(),
    threadCount: () => facts.threadCount(),
  }));
  provide(
    bind(HealthMonitor),
    { identity: AgentIdentity, checks: many(HealthCheck), clock: Clock },
    ({ identity, ...deps }) => new HealthMonitor(identity.roles, deps),
  );
  provide(
    bind(ProcessLimits),
    { clock: Clock, logger: namedLogger('agent'), metrics: Metrics },
    (deps) =>
      new ProcessLimits({
        ...deps,
        heap: new LiveHeap(),
        threadHeaps: LiveHeap.ofThreads,
        files: new OpenFileCounter(),
      }),
  );
  bind(Startable).toService(ProcessLimits);
  provide(bind(StuckMounts), { clock: Clock, logger: namedLogger('agent') }, (deps) => new StuckMounts(deps));
  bind(Startable).toService(StuckMounts);
  bind(StatsSection).toService(StuckMounts);
  provide(bind(Startable), { clock: Clock, logger: namedLogger('agent') }, (deps) => new NodeProgramWatch(deps));
  for (const role of ['server', 'client'] as const) {
    provide(bind(HealthCheck), { logger: namedLogger('agent') }, ({ logger }) => faultsCheck(role, logger));
    provide(bind(HealthCheck), { limits: ProcessLimits }, ({ limits }) => ({
      name: `${role}-process-limits`,
      role,
      check: () => limits.health,
    }));
  }
  provide(bind(RuntimeStats), {}, () => new RuntimeStats());
  bind(StatsSection).toService(RuntimeStats);
});
