import { AgentClock } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { DEFAULT_AUTOPILOT_CONFIGURATION, type AutopilotConfiguration } from '@steppe/domain/internal';
import { Membership } from '@steppe/gossip/di';
import { AutopilotSettings, HealthWatch, ServerClocks, StateReads } from '@steppe/region/internal';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ClusterView } from '../shared/tokens.js';
import { SERVERS_API } from './contract.js';
import { ServerHandlers } from './handlers.js';
import { ServerChanges } from './server-changes.js';
import { ServerUrls } from './server-urls.js';

export const serversModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AutopilotSettings),
    { config: AgentConfig, state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    ({ config: { autopilot }, ...deps }) => new AutopilotSettings({ initial: initialSettings(autopilot) }, deps),
  );
  bind(Startable).toService(AutopilotSettings);
  provide(
    bind(ServerUrls),
    { config: AgentConfig, membership: Membership, logger: namedLogger('nomad') },
    (deps) => new ServerUrls(deps),
  );
  bind(Startable).toService(ServerUrls);
  provide(
    bind(SERVERS_API.handlers),
    {
      view: ClusterView,
      changes: ServerChanges,
      urls: ServerUrls,
      reads: StateReads,
      settings: AutopilotSettings,
      health: HealthWatch,
      clocks: ServerClocks,
      ownClock: AgentClock,
    },
    (deps) => new ServerHandlers(deps),
  );
});

const initialSettings = (autopilot: AgentConfig['autopilot']): AutopilotConfiguration => ({
  ...DEFAULT_AUTOPILOT_CONFIGURATION,
  cleanupDeadServers: autopilot.cleanupDeadServers ?? true,
  lastContactThresholdMs: autopilot.lastContactThresholdMs,
  maxTrailingLogs: autopilot.maxTrailingLogs,
  minQuorum: autopilot.minQuorum,
  serverStabilizationTimeMs: autopilot.serverStabilizationTimeMs,
  enableRedundancyZones: autopilot.enableRedundancyZones ?? false,
  disableUpgradeMigration: autopilot.disableUpgradeMigration ?? false,
  enableCustomUpgrades: autopilot.enableCustomUpgrades ?? false,
});
