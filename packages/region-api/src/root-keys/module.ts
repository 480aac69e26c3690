import { AgentConfig } from '@steppe/config/di';
import { SigningKeys } from '@steppe/region';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ROOT_KEYS_API } from './contract.js';
import { RootKeyHandlers } from './handlers.js';

export const rootKeysModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SigningKeys),
    {
      config: AgentConfig,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad.keyring'),
    },
    ({ config: { server }, ...deps }) =>
      new SigningKeys(
        {
          rotationThresholdMs: server.rootKeyRotationThresholdMs,
          gcThresholdMs: server.rootKeyGcThresholdMs,
          intervalMs: server.rootKeyGcIntervalMs,
        },
        deps,
      ),
  );
  bind(Startable).toService(SigningKeys);
  provide(
    bind(ROOT_KEYS_API.handlers),
    { config: AgentConfig, state: StateStore, keys: SigningKeys },
    ({ config, ...deps }) => new RootKeyHandlers({ ...deps, issuer: config.server.oidcIssuer }),
  );
});
