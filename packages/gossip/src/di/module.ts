import { Clock, Metrics, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { GossipPool } from '../index.js';
import { DefaultMembership, GossipPoolOptions, MemberGuard, Membership } from './tokens.js';

/** Binds `Membership`. The application must bind `GossipPoolOptions` and `MemberGuard`. */
export const gossipModule = new ContainerModule(({ bind }) => {
  provide(
    bind(DefaultMembership),
    {
      options: GossipPoolOptions,
      memberGuard: MemberGuard,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
      metrics: Metrics,
    },
    ({ options, ...deps }) => new GossipPool(options, deps),
  );
  bind(Membership).toService(DefaultMembership);
  bind(Startable).toService(DefaultMembership);
});
