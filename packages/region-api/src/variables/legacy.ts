import { HttpRouteContribution } from '@steppe/agent-core/di';
import { StateReads, VariableLocks, Variables } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { VariableRoutes } from './variable-routes.js';

export const variablesLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(VariableRoutes),
    { reads: optional(StateReads), variables: optional(Variables), locks: optional(VariableLocks) },
    ({ reads, variables, locks }) =>
      new VariableRoutes({ reads: ofRole(reads), variables: ofRole(variables), locks: ofRole(locks) }),
  );
  bind(HttpRouteContribution).toService(VariableRoutes);
});
