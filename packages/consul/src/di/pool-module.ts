import { consulSettings } from '@steppe/config/internal';
import { Membership } from '@steppe/gossip/di';
import { provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { LazyPart } from '../lazy-part.js';
import { COMMON } from './module.js';

/** Joins a server to the others that Consul lists. Needs the server role. Without Consul, it loads nothing. */
export const consulPoolModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Startable),
    { ...COMMON, membership: Membership },
    ({ config, ...deps }) =>
      new LazyPart('join through Consul', 'work', async () => {
        const settings = consulSettings(config);
        const { bootstrapExpect } = config.server;
        // Nomad: a server that forms its region alone, as in development mode, looks for no others.
        if (!settings?.serverAutoJoin || bootstrapExpect === 1) return undefined;
        const { ServerJoiner } = await import('../join/server-joiner.js');
        return new ServerJoiner({ settings, region: config.region, bootstrapExpect }, deps);
      }),
  );
});
