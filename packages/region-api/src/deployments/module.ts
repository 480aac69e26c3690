import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentConfig } from '@steppe/config/di';
import { DeploymentWatcher } from '@steppe/scheduler';
import { Leadership, StateStore } from '@steppe/state/di';
import { Deployments, DeploymentService, StateBackedDeploymentStore } from '@steppe/region';
import { JobSettings } from '../shared/tokens.js';

export const deploymentsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Deployments),
    { settings: JobSettings, state: StateStore, clock: Clock, random: Random },
    ({ settings, ...deps }) => new Deployments(settings, deps),
  );
  provide(
    bind(StateBackedDeploymentStore),
    { settings: JobSettings, state: StateStore, clock: Clock, random: Random },
    ({ settings, ...deps }) => new StateBackedDeploymentStore(settings, deps),
  );
  provide(
    bind(DeploymentWatcher),
    {
      config: AgentConfig,
      store: StateBackedDeploymentStore,
      clock: Clock,
      logger: namedLogger('nomad.deployments_watcher'),
    },
    ({ config: { server }, ...deps }) => new DeploymentWatcher({ readsPerSecond: server.deployQueryRateLimit }, deps),
  );
  provide(
    bind(DeploymentService),
    { watcher: DeploymentWatcher, state: StateStore, leadership: Leadership },
    (deps) => new DeploymentService(deps),
  );
  bind(Startable).toService(DeploymentService);
});
