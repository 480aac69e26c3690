import { ambient, namedLogger, optional, provide, Startable, token } from '@steppe/runtime/di';
import { onAbort } from '@steppe/runtime/internal';
import { ContainerModule } from 'inversify';
import { GossipPool } from '../membership/gossip-pool.js';
import { PoolMemberImpl } from '../membership/pool-member.js';
import {
  DefaultMembership,
  DefaultPoolMember,
  GossipPoolOptions,
  MemberGuard,
  Membership,
  PoolMember,
} from './tokens.js';

const BuiltInMember = token<PoolMemberImpl>('@steppe/gossip/BuiltInMember');

/** Binds the member of `createMember`, which joins and leaves with the lifecycle. */
export const gossipModule = new ContainerModule(({ bind }) => {
  provide(
    bind(BuiltInMember),
    {
      ...ambient,
      logger: namedLogger('gossip'),
      memberGuard: optional(MemberGuard),
      options: optional(GossipPoolOptions),
    },
    ({ options, memberGuard, ...deps }) =>
      new PoolMemberImpl({ ...deps, ...(memberGuard && { memberGuard }), ...options }),
  );
  bind(DefaultPoolMember).toService(BuiltInMember);
  bind(PoolMember).toService(DefaultPoolMember);
  provide(bind(DefaultMembership), { member: BuiltInMember }, ({ member }) => new GossipPool(member));
  bind(Membership).toService(DefaultMembership);
  provide(bind(Startable), { member: BuiltInMember }, ({ member }) => ({
    name: 'gossip',
    phase: 'membership',
    // A departure has three steps that can time out, and a pause.
    stopTimeoutMs: 3 * member.timing.broadcastTimeoutMs + member.timing.leavePropagateDelayMs,
    start: ({ signal }) => member.start(signal),
    stop({ signal }) {
      if (member.options.leaveOnStop === false) return member.stop();
      const unsubscribe = onAbort(signal, () => void member.stop());
      return member.leave().finally(unsubscribe);
    },
  }));
});
