import { prepareRole } from '@steppe/acl';
import { newAclId } from '@steppe/acl/internal';
import type { AclRole } from '@steppe/domain';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { ACL_POLICIES, ACL_ROLES } from '@steppe/state/internal';
import { requireHash } from '../check-and-set.js';
import { regionError } from '../errors.js';

export function roleByName(reader: StateReader, name: string): AclRole | undefined {
  const [role] = reader.find(ACL_ROLES, 'name', name);
  return role;
}

/** Writes ACL roles. */
export class AclRoles {
  readonly #state: StateStore;

  constructor(state: StateStore) {
    this.#state = state;
  }

  /**
   * Adds a role, or changes the one with the same id.
   * @throws ACL_REQUEST_INVALID, ACL_CONFLICT, CAS_CONFLICT, and what a transaction throws
   */
  async upsert(input: AclRole, expectedHash?: string): Promise<Indexed<AclRole>> {
    const { index, value: id } = await this.#state.transact((tx) => {
      requireHash('role', tx.get(ACL_ROLES, input.id), expectedHash);
      const { role, isUnchanged } = prepareRole(input, {
        roleById: (roleId) => tx.get(ACL_ROLES, roleId),
        roleByName: (name) => roleByName(tx, name),
        hasPolicy: (name) => tx.get(ACL_POLICIES, name) !== undefined,
        newId: newAclId,
      });
      if (!isUnchanged) tx.put(ACL_ROLES, role);
      return role.id;
    });
    const value = this.#state.snapshot().get(ACL_ROLES, id);
    // The role was deleted concurrently.
    if (value === undefined) throw regionError('ACL_ROLE_GONE');
    return { index, value };
  }

  /** @throws ACL_ROLE_GONE if the role does not exist */
  delete(id: string): Promise<Indexed<void>> {
    return this.#state.transact((tx) => {
      if (!tx.delete(ACL_ROLES, id)) throw regionError('ACL_ROLE_GONE');
    });
  }
}
