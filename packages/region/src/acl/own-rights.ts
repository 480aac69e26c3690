import type { ResolvedCaller } from '@steppe/acl';
import type { StateReader } from '@steppe/state';
import { ACL_ROLES } from '@steppe/state/internal';

/** Ids of the roles in a caller's token. */
export const ownRoleIds = ({ token }: ResolvedCaller): ReadonlySet<string> => new Set(token?.roles.map(({ id }) => id));

/** Names of a caller's policies: those of its token and those of the token's roles. */
export function ownPolicyNames(caller: ResolvedCaller, reader: StateReader): ReadonlySet<string> {
  const ofRoles = Array.from(ownRoleIds(caller), (id) => reader.get(ACL_ROLES, id)?.policies ?? []);
  return new Set([...(caller.token?.policies ?? []), ...ofRoles.flat()]);
}
