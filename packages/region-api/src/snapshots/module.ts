import { StatsSection } from '@steppe/agent-core/di';
import { serverDir } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { regionIdentity, StateBackups } from '@steppe/region/internal';
import { Clock, MetricSource, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { SNAPSHOTS_API } from './contract.js';
import { SnapshotHandlers } from './handlers.js';

export const snapshotsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(StateBackups),
    {
      config: AgentConfig,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      logger: namedLogger('nomad.state'),
    },
    ({ config, state, leadership, clock, logger }) => {
      const { intervalMs, keep } = config.server.state.backups;
      const directory = serverDir(config);
      return new StateBackups(
        { folder: join(directory ?? '', 'backups'), keep, intervalMs: directory === undefined ? 0 : intervalMs },
        { state, leadership, clock, logger, regionId: () => regionIdentity(state.snapshot())?.id },
      );
    },
  );
  bind(Startable).toService(StateBackups);
  bind(MetricSource).toService(StateBackups);
  provide(bind(StatsSection), { config: AgentConfig, backups: StateBackups }, ({ config, backups }) => ({
    name: 'state',
    read: () => ({ ...backups.stats(), encrypted: `${config.server.state.secretFile !== ''}` }),
  }));
  provide(
    bind(SNAPSHOTS_API.handlers),
    { state: StateStore, leadership: Leadership, clock: Clock, random: Random },
    (deps) => new SnapshotHandlers(deps),
  );
});
