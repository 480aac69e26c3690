import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentConfig } from '@steppe/config/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { SigningKeys } from '@steppe/region';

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
});
