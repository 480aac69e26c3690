import { AgentConfig } from '@steppe/config/di';
import { JoinProvider } from '@steppe/extension';
import { Clock, many, namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { JoinResolver } from '../join/join-resolver.js';
import { AgentHost } from './tokens.js';

const PROVIDERS = {
  aws: () => import('../join/aws/discover.js'),
  gce: () => import('../join/gce/discover.js'),
};

/** Looks up the entries of `retry_join`. The code of a provider loads with its first lookup. */
export const joinModule = new ContainerModule(({ bind }) => {
  for (const [name, load] of Object.entries(PROVIDERS)) {
    provide(
      bind(JoinProvider),
      { host: AgentHost, clock: Clock },
      ({ host: { environment }, clock }): JoinProvider => ({
        name,
        discover: async (settings, { signal }) => (await load()).discover(settings, { environment, clock, signal }),
      }),
    );
  }
  provide(
    bind(JoinResolver),
    {
      config: AgentConfig,
      host: AgentHost,
      providers: many(JoinProvider),
      clock: Clock,
      logger: namedLogger('agent.joiner'),
    },
    ({ config, host: { environment }, ...deps }) => {
      const resolver = new JoinResolver({ ...deps, environment });
      resolver.check(config);
      return resolver;
    },
  );
});
