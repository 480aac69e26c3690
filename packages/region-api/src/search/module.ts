import { AgentConfig } from '@steppe/config/di';
import { StateReads } from '@steppe/region/internal';
import { collectByKey } from '@steppe/runtime';
import { many, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { SearchContext } from '../shared/tokens.js';
import { SEARCH_API } from './contract.js';
import { SearchHandlers } from './handlers.js';

export const searchModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SEARCH_API.handlers),
    { config: AgentConfig, contexts: many(SearchContext), reads: StateReads },
    ({ config, ...deps }) => {
      collectByKey('SearchContext', deps.contexts, ({ name }) => name);
      const { search } = config.server;
      return new SearchHandlers({ options: { ...search, fuzzyEnabled: search.fuzzyEnabled ?? true }, ...deps });
    },
  );
});
