import { isExpired } from '@steppe/acl/internal';
import type { AclToken } from '@steppe/domain';
import type { AuthMethod, BindingRule } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ACL_TOKENS, AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { mapClaims } from '../auth-methods/mapped-claims.js';
import { selectorMistakes, selectorProblem } from '../auth-methods/selector.js';
import { regionError } from '../errors.js';

/** The stored tokens and rules that will not grant `management` after a write. */
interface Loss {
  readonly tokens?: readonly AclToken[];
  readonly rules?: readonly BindingRule[];
}

/** Whether a login can get a management token by this rule. Only the provider knows whether anybody has its claims. */
export const grantsManagement = (
  { bindType, selector }: BindingRule,
  method: Pick<AuthMethod, 'config'> | undefined,
): boolean =>
  bindType === 'management' &&
  method !== undefined &&
  selectorProblem(selector) === undefined &&
  selectorMistakes(selector, mapClaims(method.config, {})).length === 0;

/**
 * Refuses to give up the last lasting way to administer the region, which is a management token that never expires or
 * a rule that grants one. A region that has neither keeps its last management token, which can still create them.
 * @throws ACL_LAST_MANAGEMENT_TOKEN
 */
export function requireOtherManager(reader: StateReader, { tokens = [], rules = [] }: Loss, nowNs: bigint): void {
  const isManager = (token: AclToken): boolean => token.type === 'management' && !isExpired(token, nowNs);
  const isLasting = (token: AclToken): boolean => token.type === 'management' && token.expirationTimeNs === undefined;
  const grants = (rule: BindingRule): boolean => grantsManagement(rule, reader.get(AUTH_METHODS, rule.authMethod));
  const losesLasting = tokens.some(isLasting) || rules.some(grants);
  if (!losesLasting && !tokens.some(isManager)) return;
  const lostRules = new Set(rules.map(({ id }) => id));
  for (const rule of reader.range(BINDING_RULES)) if (!lostRules.has(rule.id) && grants(rule)) return;
  const lostTokens = new Set(tokens.map(({ accessorId }) => accessorId));
  const suffices = losesLasting ? isLasting : isManager;
  for (const token of reader.range(ACL_TOKENS)) if (!lostTokens.has(token.accessorId) && suffices(token)) return;
  throw regionError('ACL_LAST_MANAGEMENT_TOKEN');
}
