import { ClientRuntimeOptions, TaskDriver } from '@steppe/client/di';
import { findGapsOf, IsolationProbe } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { dockerDriver } from '../docker-driver.js';
import { podmanDriver } from '../podman/podman-driver.js';
import { configOfOptions } from '../settings/client-options.js';
import { blockOf } from '../settings/plugin-settings.js';
import { DefaultDockerDriver, DefaultPodmanDriver, DockerDriver, PodmanDriver } from './tokens.js';

const DRIVERS = [
  { token: DockerDriver, builtIn: DefaultDockerDriver, name: 'docker', create: dockerDriver },
  { token: PodmanDriver, builtIn: DefaultPodmanDriver, name: 'podman', create: podmanDriver },
];

/** Binds the drivers for containers, with the settings of their `plugin` blocks. */
export const containersModule = new ContainerModule(({ bind }) => {
  for (const { token, builtIn, name, create } of DRIVERS) {
    provide(
      bind(builtIn),
      { agent: AgentConfig, options: ClientRuntimeOptions, clock: Clock, logger: namedLogger('client') },
      ({ agent, options: { environment = {}, stateFolder }, ...deps }) => {
        const fromOptions = name === 'docker' ? configOfOptions(agent.client.options) : undefined;
        const config = agent.plugin.find((block) => block.name === name)?.config ?? fromOptions;
        // A dev agent shares all images, because a developer runs images that were just built on the same machine.
        const devDefaults = agent.devMode && { shared_images: ['*'] };
        return create({ config: { ...devDefaults, ...blockOf(config) }, environment, stateFolder }, deps);
      },
    );
    bind(token).toService(builtIn);
    bind(TaskDriver).toService(token);
    provide(bind(IsolationProbe), { part: builtIn }, ({ part }) => ({ findGaps: () => findGapsOf(part) }));
    provide(
      bind(Startable),
      { driver: builtIn },
      ({ driver }): Startable => ({
        name: `${name}-driver`,
        // Stops after the client, whose last tasks may have released images.
        phase: 'storage',
        start: () => Promise.resolve(),
        stop: async () => driver.close(),
      }),
    );
  }
});
