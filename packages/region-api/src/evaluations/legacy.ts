import { HttpRouteContribution } from '@steppe/agent-core/di';
import { EvaluationDeletes, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { EvaluationsRoutes } from './evaluations-routes.js';

export const evaluationsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(EvaluationsRoutes),
    { reads: optional(StateReads), deletes: optional(EvaluationDeletes) },
    ({ reads, deletes }) => new EvaluationsRoutes({ reads: ofRole(reads), deletes: ofRole(deletes) }),
  );
  bind(HttpRouteContribution).toService(EvaluationsRoutes);
});
