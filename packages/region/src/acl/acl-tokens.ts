import { prepareToken, type TokenLimits } from '@steppe/acl';
import { newAclId } from '@steppe/acl/internal';
import type { AclRole, AclToken, RoleLink } from '@steppe/domain';
import { secretDigest } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { Indexed, StateReader, StateStore } from '@steppe/state';
import { ACL_ROLES, ACL_TOKENS, NODE_SECRETS } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';
import { requireHash } from '../check-and-set.js';
import { regionError } from '../errors.js';
import { nowNs } from './acl-clock.js';
import { roleByName } from './acl-roles.js';
import { requireOtherManager } from './last-manager.js';

/** Whether a token or a node already has this secret. */
export function isSecretTaken(reader: StateReader, secret: Secret): boolean {
  const digest = secretDigest(secret);
  const [token] = reader.find(ACL_TOKENS, 'secret', digest);
  const [node] = reader.find(NODE_SECRETS, 'secret', digest);
  return token !== undefined || node !== undefined;
}

/** Adds the role names to a token; deleted roles are omitted. */
export function withRoleNames(reader: StateReader, token: AclToken): AclToken {
  if (token.roles.length === 0) return token;
  const roles = token.roles.flatMap(({ id }) => {
    const role = reader.get(ACL_ROLES, id);
    return role === undefined ? [] : [{ id, name: role.name }];
  });
  return { ...token, roles };
}

/** Writes ACL tokens. */
export class AclTokens {
  readonly #limits: TokenLimits;
  readonly #state: StateStore;
  readonly #clock: Clock;

  constructor(limits: TokenLimits, { state, clock }: { readonly state: StateStore; readonly clock: Clock }) {
    this.#limits = limits;
    this.#state = state;
    this.#clock = clock;
  }

  /**
   * Adds, changes or imports a token.
   * @throws ACL_REQUEST_INVALID, ACL_LAST_MANAGEMENT_TOKEN, CAS_CONFLICT, and what a transaction throws
   */
  async upsert(input: AclToken, expectedHash?: string): Promise<Indexed<AclToken>> {
    const { index, value: accessorId } = await this.#state.transact((tx) => {
      const existing = tx.get(ACL_TOKENS, input.accessorId);
      requireHash('token', existing, expectedHash);
      const { token } = prepareToken(input, this.#limits, {
        existing,
        findRole: (link) => findRole(tx, link),
        isSecretTaken: (secret) => isSecretTaken(tx, secret),
        nowNs: nowNs(this.#clock),
        newId: newAclId,
      });
      if (existing !== undefined && token.type !== 'management')
        requireOtherManager(tx, { tokens: [existing] }, nowNs(this.#clock));
      const login = existing === undefined ? null : existing.login;
      // Only role ids are stored, because role names may change.
      tx.put(ACL_TOKENS, { ...token, login, roles: token.roles.map(({ id }) => ({ id, name: '' })) });
      return token.accessorId;
    });
    const snapshot = this.#state.snapshot();
    const token = snapshot.get(ACL_TOKENS, accessorId);
    if (token === undefined) throw regionError('ACL_TOKENS_UNKNOWN', accessorId);
    return { index, value: withRoleNames(snapshot, token) };
  }

  /** @throws ACL_TOKENS_UNKNOWN, ACL_LAST_MANAGEMENT_TOKEN */
  delete(accessorId: string): Promise<Indexed<void>> {
    return this.#state.transact((tx) => {
      const token = tx.get(ACL_TOKENS, accessorId);
      if (token === undefined) throw regionError('ACL_TOKENS_UNKNOWN', accessorId);
      requireOtherManager(tx, { tokens: [token] }, nowNs(this.#clock));
      tx.delete(ACL_TOKENS, accessorId);
    });
  }
}

function findRole(reader: StateReader, { id, name }: RoleLink): AclRole | undefined {
  return id === '' ? roleByName(reader, name) : reader.get(ACL_ROLES, id);
}
