import { preparePolicy, type AclResource } from '@steppe/acl';
import type { AclPolicy } from '@steppe/domain';
import type { Indexed, StateStore } from '@steppe/state';
import { ACL_POLICIES } from '@steppe/state/internal';
import { requireHash } from '../check-and-set.js';

/** Writes ACL policies. */
export class AclPolicies {
  readonly #state: StateStore;
  readonly #resources: readonly AclResource[];

  /** @param resources - the resources that extensions add to the policy language */
  constructor(state: StateStore, resources: readonly AclResource[] = []) {
    this.#state = state;
    this.#resources = resources;
  }

  /**
   * Adds a policy, or replaces the one with the same name.
   * @throws ACL_REQUEST_INVALID, CAS_CONFLICT, and what a transaction throws
   */
  upsert(policy: AclPolicy, expectedHash?: string): Promise<Indexed<void>> {
    return this.#state.transact((tx) => {
      const existing = tx.get(ACL_POLICIES, policy.name);
      requireHash('policy', existing, expectedHash);
      tx.put(ACL_POLICIES, preparePolicy(policy, existing, this.#resources));
    });
  }

  /** Deletes a policy. Tokens and roles keep its name, which then grants nothing. */
  delete(name: string): Promise<Indexed<void>> {
    return this.#state.transact((tx) => void tx.delete(ACL_POLICIES, name));
  }
}
