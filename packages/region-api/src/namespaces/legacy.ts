import { HttpRouteContribution } from '@steppe/agent-core/di';
import { Namespaces, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { NamespaceRoutes } from './namespace-routes.js';

export const namespacesLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(NamespaceRoutes),
    { reads: optional(StateReads), namespaces: optional(Namespaces) },
    ({ reads, namespaces }) => new NamespaceRoutes({ reads: ofRole(reads), namespaces: ofRole(namespaces) }),
  );
  bind(HttpRouteContribution).toService(NamespaceRoutes);
});
