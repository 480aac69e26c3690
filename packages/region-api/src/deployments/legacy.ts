import { HttpRouteContribution } from '@steppe/agent-core/di';
import { Deployments, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { DeploymentWriteRoutes } from './deployment-write-routes.js';
import { DeploymentsRoutes } from './deployments-routes.js';

export const deploymentsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(DeploymentsRoutes),
    { reads: optional(StateReads) },
    ({ reads }) => new DeploymentsRoutes(ofRole(reads)),
  );
  bind(HttpRouteContribution).toService(DeploymentsRoutes);
  provide(
    bind(DeploymentWriteRoutes),
    { state: optional(StateStore), deployments: optional(Deployments) },
    ({ state, deployments }) => new DeploymentWriteRoutes({ state: ofRole(state), deployments: ofRole(deployments) }),
  );
  bind(HttpRouteContribution).toService(DeploymentWriteRoutes);
});
