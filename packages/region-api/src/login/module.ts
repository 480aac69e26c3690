import { LoginTokens } from '@steppe/region/internal';
import { Clock, Metrics, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { LOGIN_API } from './contract.js';
import { LoginHandlers } from './handlers.js';

export const loginModule = new ContainerModule(({ bind }) => {
  provide(
    bind(LoginHandlers),
    { tokens: LoginTokens, state: StateStore, clock: Clock, logger: namedLogger('nomad.acl'), metrics: Metrics },
    (deps) => new LoginHandlers({ ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) }),
  );
  bind(LOGIN_API.handlers).toService(LoginHandlers);
  bind(Startable).toService(LoginHandlers);
});
