import { AgentConfig } from '@steppe/config/di';
import { Deployments } from '@steppe/region';
import {
  DeploymentService,
  JobAdmissions,
  SEARCH_CONTEXTS,
  StateBackedDeploymentStore,
  StateReads,
} from '@steppe/region/internal';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { DeploymentWatcher } from '@steppe/scheduler';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { JobSettings, SearchContext } from '../shared/tokens.js';
import { DEPLOYMENTS_API } from './contract.js';
import { DeploymentHandlers } from './handlers.js';

export const deploymentsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Deployments),
    { settings: JobSettings, state: StateStore, admissions: JobAdmissions, clock: Clock, random: Random },
    ({ settings, ...deps }) => new Deployments(settings, deps),
  );
  provide(
    bind(StateBackedDeploymentStore),
    { settings: JobSettings, state: StateStore, admissions: JobAdmissions, clock: Clock, random: Random },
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
  provide(
    bind(DEPLOYMENTS_API.handlers),
    { reads: StateReads, state: StateStore, deployments: Deployments },
    (deps) => new DeploymentHandlers(deps),
  );
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.deployments);
});
