import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentConfig } from '@steppe/config/di';
import type { AutopilotConfiguration } from '@steppe/domain';
import { DEFAULT_AUTOPILOT_CONFIGURATION } from '@steppe/domain';
import { AutopilotSettings } from '@steppe/region';
import { Leadership, StateStore } from '@steppe/state/di';

export const serversModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AutopilotSettings),
    { config: AgentConfig, state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    ({ config: { autopilot }, ...deps }) => new AutopilotSettings({ initial: initialSettings(autopilot) }, deps),
  );
  bind(Startable).toService(AutopilotSettings);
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
