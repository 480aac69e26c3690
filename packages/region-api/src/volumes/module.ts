import { EVENT_SOURCES, HostVolumes, SEARCH_CONTEXTS, StateReads } from '@steppe/region/internal';
import { Clock, provide, Random } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { EventSource, SearchContext } from '../shared/tokens.js';
import { VOLUMES_API } from './contract.js';
import { VolumeHandlers } from './handlers.js';

export const volumesModule = new ContainerModule(({ bind }) => {
  provide(bind(HostVolumes), { state: StateStore, clock: Clock, random: Random }, (deps) => new HostVolumes(deps));
  provide(
    bind(VOLUMES_API.handlers),
    { reads: StateReads, state: StateStore, volumes: HostVolumes },
    (deps) => new VolumeHandlers(deps),
  );
  bind(EventSource).toConstantValue(EVENT_SOURCES.hostVolumes);
  bind(SearchContext).toConstantValue(SEARCH_CONTEXTS.hostVolumes);
});
