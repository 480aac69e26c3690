import { isExpired } from '@steppe/acl/internal';
import type { AclToken } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { ACL_TOKENS, AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { regionError } from '../errors.js';

/** What a write deletes, or takes the type `management` from. */
interface Loss {
  readonly tokens: readonly AclToken[];
  readonly authMethod?: string;
}

/**
 * Refuses to give up management tokens if nobody could administer the region afterwards.
 * @throws ACL_LAST_MANAGEMENT_TOKEN
 */
export function requireOtherManager(
  reader: StateReader,
  { tokens, authMethod: lostMethod }: Loss,
  nowNs: bigint,
): void {
  const isManager = (token: AclToken): boolean => token.type === 'management' && !isExpired(token, nowNs);
  const lost = new Set(tokens.filter(isManager).map(({ accessorId }) => accessorId));
  if (lost.size === 0) return;
  for (const token of reader.range(ACL_TOKENS)) if (!lost.has(token.accessorId) && isManager(token)) return;
  // A region with single sign-on needs no standing token, because a login can create one.
  for (const { bindType, authMethod } of reader.range(BINDING_RULES))
    if (bindType === 'management' && authMethod !== lostMethod && reader.get(AUTH_METHODS, authMethod) !== undefined)
      return;
  throw regionError('ACL_LAST_MANAGEMENT_TOKEN');
}
