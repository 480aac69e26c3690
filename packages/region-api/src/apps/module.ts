import { TokenResolver } from '@steppe/acl/di';
import { JobRegistry } from '@steppe/region';
import { AppKeeper, Apps, CronFollower, JobAdmissions, OwnerKeeper, StateReads } from '@steppe/region/internal';
import { Clock, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { JobSettings } from '../shared/tokens.js';
import { AppReverter } from './app-reverter.js';
import { APPS_API } from './contract.js';
import { appHandlers } from './handlers.js';

export const appsModule = new ContainerModule(({ bind }) => {
  const common = { settings: JobSettings, state: StateStore, admissions: JobAdmissions, clock: Clock };
  provide(
    bind(CronFollower),
    { ...common, resolver: TokenResolver },
    ({ settings, ...deps }) => new CronFollower(settings, deps),
  );
  provide(
    bind(Apps),
    { ...common, jobs: JobRegistry, follower: CronFollower },
    ({ settings, ...deps }) => new Apps(settings, deps),
  );
  provide(
    bind(Startable),
    {
      state: StateStore,
      leadership: Leadership,
      follower: CronFollower,
      clock: Clock,
      logger: namedLogger('nomad.apps'),
    },
    (deps) => new AppKeeper(deps),
  );
  provide(
    bind(Startable),
    { state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad.apps') },
    (deps) => new OwnerKeeper(deps),
  );
  provide(
    bind(APPS_API.handlers),
    { apps: Apps, reads: StateReads, state: StateStore, reverter: optional(AppReverter) },
    appHandlers,
  );
});
