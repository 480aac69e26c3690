import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { SearchRoutes } from './search-routes.js';

export const searchLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(SearchRoutes),
    { config: AgentConfig, reads: optional(StateReads) },
    ({
      config: {
        server: { search },
      },
      reads,
    }) => new SearchRoutes({ ...search, fuzzyEnabled: search.fuzzyEnabled ?? true }, { reads: ofRole(reads) }),
  );
  bind(HttpRouteContribution).toService(SearchRoutes);
});
