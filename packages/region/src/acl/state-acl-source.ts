import type { AclSource, NodeIdentity } from '@steppe/acl';
import type { AclPolicy, AclRole, AclToken } from '@steppe/domain';
import type { StateStore } from '@steppe/state';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS } from '@steppe/state/internal';
import { attachablePolicies, policyNamed } from './stored-policies.js';

/** Looks up tokens, roles and policies in this server's copy of the state. */
export class StateAclSource implements AclSource {
  readonly #state: StateStore;

  constructor(state: StateStore) {
    this.#state = state;
  }

  rightsVersion(): number {
    const snapshot = this.#state.snapshot();
    return Math.max(snapshot.tableIndex(ACL_POLICIES), snapshot.tableIndex(ACL_ROLES));
  }

  tokenBySecret(digest: string): AclToken | undefined {
    const [token] = this.#state.snapshot().find(ACL_TOKENS, 'secret', digest);
    return token;
  }

  allPolicies(): Iterable<AclPolicy> {
    return attachablePolicies(this.#state.snapshot());
  }

  policyByName(name: string): AclPolicy | undefined {
    return policyNamed(this.#state.snapshot(), name);
  }

  roleById(id: string): AclRole | undefined {
    return this.#state.snapshot().get(ACL_ROLES, id);
  }

  /**
   * Differs from Nomad: a node secret is not a token. Every client agent chooses its own, and could otherwise read
   * all nodes and the logs and settings of all agents.
   */
  nodeBySecret(_digest: string): NodeIdentity | undefined {
    return undefined;
  }

  /** Servers authenticate each other at the RPC layer, so the leader needs no token. */
  leaderSecret(): undefined {
    return undefined;
  }
}
