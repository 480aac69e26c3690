import type { JoinResolver } from '@steppe/agent-core/internal';
import { isJoinQuery } from '@steppe/config/internal';
import type { RetryJoinerDeps } from '@steppe/gossip';

type Membership = RetryJoinerDeps['membership'];

/** A view of the pool whose `join` takes the entries of `retry_join`, and looks them up for each attempt. */
export function resolvingMembership(
  membership: Membership,
  resolver: Pick<JoinResolver, 'resolve'>,
  { bootstrapExpect }: { readonly bootstrapExpect: number },
): Membership {
  return {
    members: () => membership.members(),
    async join(entries, options) {
      if (!entries.some(isJoinQuery)) return membership.join(entries, options);
      const found = await resolver.resolve(entries, options.signal);
      if (found.addresses.length === 0 || options.signal.aborted) return { joined: 0, errors: found.errors };
      const { joined, errors } = await membership.join(found.addresses, options);
      // A cloud lists the first server before the others exist. Without an error, it would stop retrying.
      const isEarly = joined > 0 && errors.length === 0 && bootstrapExpect !== 1 && membership.members().length <= 1;
      return { joined, errors: [...found.errors, ...errors, ...(isEarly ? ['discovered only this server'] : [])] };
    },
  };
}
