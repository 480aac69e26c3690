import { Membership } from '@steppe/gossip/di';
import { namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ClusterView } from '../shared/tokens.js';
import { MEMBERS_API } from './contract.js';
import { MemberHandlers } from './handlers.js';

export const membersModule = new ContainerModule(({ bind }) => {
  provide(
    bind(MEMBERS_API.handlers),
    { view: ClusterView, membership: Membership, logger: namedLogger('nomad') },
    (deps) => new MemberHandlers(deps),
  );
});
