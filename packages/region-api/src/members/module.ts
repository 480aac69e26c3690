import { Membership } from '@steppe/gossip/di';
import { Clock, namedLogger, provide } from '@steppe/runtime/di';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { ContainerModule } from 'inversify';
import { ClusterView } from '../shared/tokens.js';
import { MEMBERS_API } from './contract.js';
import { MemberHandlers } from './handlers.js';

export const membersModule = new ContainerModule(({ bind }) => {
  provide(
    bind(MEMBERS_API.handlers),
    { view: ClusterView, membership: Membership, clock: Clock, logger: namedLogger('nomad') },
    ({ clock, logger, ...deps }) => new MemberHandlers({ ...deps, logger: rateLimitedLogger(logger, clock) }),
  );
});
