import { Clock, many, Metrics, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { createState } from '../engine/create-state.js';
import { EngineStateStore } from '../store/state-store.js';
import { BUILT_IN_TABLES } from '../tables/built-in-tables.js';
import { protectedSigningKeys } from '../tables/protected-signing-keys.js';
import { SIGNING_KEYS } from '../tables/signing-keys.js';
import {
  DefaultLeadership,
  DefaultStateStore,
  Leadership,
  ServerState,
  SingleServerOptions,
  StateEngine,
  StateOptions,
  StateStore,
  StateTable,
} from './tokens.js';

/** Binds the state of a server. The application binds `StateOptions` and `SingleServerOptions`. */
export const stateModule = new ContainerModule(({ bind }) => {
  for (const table of BUILT_IN_TABLES) {
    if (table.name !== SIGNING_KEYS.name) bind(StateTable).toConstantValue(table);
  }
  provide(bind(StateTable), { options: StateOptions }, ({ options: { secret } }) =>
    secret === undefined ? SIGNING_KEYS : protectedSigningKeys(secret),
  );
  provide(
    bind(ServerState),
    {
      options: StateOptions,
      server: SingleServerOptions,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
      metrics: Metrics,
    },
    ({ options, server, ...deps }) => createState(options, server, deps),
  );
  provide(bind(StateEngine), { state: ServerState }, ({ state }) => state.engine);
  provide(
    bind(EngineStateStore),
    {
      tables: many(StateTable),
      engine: StateEngine,
      leadership: Leadership,
      clock: Clock,
      logger: namedLogger('nomad.state'),
      metrics: Metrics,
    },
    ({ tables, ...deps }) => new EngineStateStore({ tables }, deps),
  );
  bind(DefaultStateStore).toService(EngineStateStore);
  bind(StateStore).toService(DefaultStateStore);
  bind(Startable).toService(EngineStateStore);

  provide(bind(DefaultLeadership), { state: ServerState }, ({ state }) => state.leadership);
  bind(Leadership).toService(DefaultLeadership);
  bind(Startable).toService(DefaultLeadership);
});
