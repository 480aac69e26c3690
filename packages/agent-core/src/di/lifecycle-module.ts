import { Clock, many, Metrics, namedLogger, optional, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ClientRuntime } from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { LogHub } from '@steppe/log-stream/di';
import { LOG_PART } from '@steppe/log-stream/internal';
import { Lifecycle } from '@steppe/runtime';
import { RestartAnnouncer } from '../client/restart-link.js';
import { ShutdownDrain } from '../client/shutdown-drain.js';
import { ClosedPorts } from '../closed-ports/closed-ports.js';
import { HttpApi } from '../api/http-api.js';
import { AgentAddresses as AgentAddressesImpl } from '../identity/agent-addresses.js';
import { createIdentity } from '../identity/create-identity.js';
import { InstalledVersion } from '../identity/installed-version.js';
import { Agent as AgentImpl } from '../lifecycle/agent.js';
import { FatalErrors } from '../lifecycle/fatal-errors.js';
import { UncaughtFailures } from '../lifecycle/uncaught-failures.js';
import { LogOutput } from '../lifecycle/log-output.js';
import { Reloader } from '../reload/reloader.js';
import { tlsFiles } from '../reload/tls-files.js';
import { TlsMonitor } from '../tls/tls-monitor.js';
import { Agent, AgentAddresses, AgentHost, AgentIdentity, LocalMember, Reloadable } from './tokens.js';
import { AddedServices } from './wiring/added-services.js';

const isLog = ({ name, phase }: Startable): boolean => phase === 'log' && name === LOG_PART;

/** The identity of the agent, its start and stop, and reloads. */
export const lifecycleModule = new ContainerModule(({ bind }) => {
  provide(bind(AgentIdentity), { config: AgentConfig, host: AgentHost, random: Random }, ({ config, host, random }) =>
    createIdentity(config, { hostName: host.hostName, random }),
  );
  provide(bind(AgentAddresses), { config: AgentConfig }, ({ config }) => new AgentAddressesImpl(config));
  provide(bind(InstalledVersion), { clock: Clock, logger: namedLogger('agent') }, (deps) => new InstalledVersion(deps));
  bind(Startable).toService(InstalledVersion);
  provide(bind(FatalErrors), {}, () => new FatalErrors());
  provide(
    bind(UncaughtFailures),
    { clock: Clock, logger: namedLogger('agent'), metrics: Metrics },
    (deps) => new UncaughtFailures(deps),
  );
  provide(
    bind(Reloader),
    { config: AgentConfig, host: AgentHost, logger: namedLogger('agent') },
    ({ config, host, logger }) => new Reloader(config, { read: host.readConfig, files: tlsFiles, logger }),
  );
  provide(
    bind(Lifecycle),
    { parts: many(Startable), added: optional(AddedServices), clock: Clock, logger: namedLogger('agent') },
    ({ parts, added, ...deps }) =>
      new Lifecycle(
        // The log is left out, because the agent stops it separately, after the deactivations.
        parts.filter((part) => !isLog(part)).map((part) => added?.attributed(part) ?? part),
        {},
        deps,
      ),
  );
  provide(
    bind(Agent),
    {
      identity: AgentIdentity,
      lifecycle: Lifecycle,
      api: HttpApi,
      reloader: Reloader,
      reloadables: many(Reloadable),
      output: LogOutput,
      hub: LogHub,
      parts: many(Startable),
      fatal: FatalErrors,
      uncaught: UncaughtFailures,
      membership: optional(LocalMember),
      shutdownDrain: optional(ShutdownDrain),
      restartAnnouncer: optional(RestartAnnouncer),
      client: optional(ClientRuntime),
      tls: TlsMonitor,
      closedPorts: ClosedPorts,
      added: optional(AddedServices),
      clock: Clock,
      logger: namedLogger('agent'),
    },
    ({ added, clock, parts, ...deps }) =>
      new AgentImpl({
        ...deps,
        log: parts.find(isLog),
        deactivate: async () => added?.deactivate({ clock, logger: deps.logger }),
      }),
  );
});
