import type { AclPolicy, AclRole, AclToken } from '@steppe/domain';
import { compareBytes } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import type { Acl } from '../decision/acl.js';
import { compileAcl } from '../decision/compile-acl.js';
import { DENY_ALL_ACL } from '../decision/special-acls.js';
import { policyUnreadable } from '../errors.js';
import { parsePolicy } from '../language/parse-policy.js';
import { policySetKey } from '../objects/content-hash.js';

/** Looks up the policies of a token. */
export interface PolicySource {
  policyByName(name: string): AclPolicy | undefined;
  roleById(id: string): AclRole | undefined;
}

/** The distinct policies of a token and its roles, by name; missing ones grant nothing. */
export function gatherPolicies({ policies, roles }: AclToken, source: PolicySource): readonly AclPolicy[] {
  const names = new Set([...policies, ...roles.flatMap(({ id }) => source.roleById(id)?.policies ?? [])]);
  const found = Array.from(names, (name) => source.policyByName(name)).filter((policy) => policy !== undefined);
  return found.length > 1 ? found.sort((a, b) => compareBytes(a.name, b.name)) : found;
}

/** The policy set last compiled for an owner. */
interface Compiled {
  readonly policies: readonly AclPolicy[];
  readonly acl: Acl;
}

/**
 * Compiles each version of a set of stored policies once. A changed policy has a new version, so the cache needs no
 * invalidation. The key is not even computed while the policy objects stay the same.
 */
export class PolicySetCompiler {
  readonly #cache: LRUCache<string, Acl>;
  readonly #last = new WeakMap<object, Compiled>();

  /** @param capacity - maximum number of cached compiled sets */
  constructor(capacity: number) {
    this.#cache = new LRUCache({ max: capacity });
  }

  /**
   * @param owner - the owner of the set, used as a shortcut to its last result; stored records are immutable
   * @param policies - sorted by name
   * @throws ACL_POLICY_UNREADABLE if a policy cannot be parsed; the whole set then grants nothing
   */
  compile(owner: object, policies: readonly AclPolicy[]): Acl {
    if (policies.length === 0) return DENY_ALL_ACL;
    const last = this.#last.get(owner);
    if (last?.policies.length === policies.length && policies.every((policy, n) => policy === last.policies[n]))
      return last.acl;
    const key = policySetKey(policies);
    const acl = this.#cache.get(key) ?? compileAcl(policies.map(parseStored));
    this.#cache.set(key, acl);
    this.#last.set(owner, { policies, acl });
    return acl;
  }
}

function parseStored({ name, rules }: AclPolicy): ReturnType<typeof parsePolicy> {
  try {
    return parsePolicy(rules);
  } catch (error) {
    throw policyUnreadable(name, error as Error);
  }
}
