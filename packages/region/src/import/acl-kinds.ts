import { prepareRole, prepareToken } from '@steppe/acl';
import { prepareImportedPolicy, requestInvalid } from '@steppe/acl/internal';
import { decodeAclPolicy, decodeAclRole, decodeAclToken, isUuid, type AclRole, type AclToken } from '@steppe/domain';
import { secretDigest } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS } from '@steppe/state/internal';
import { roleByName } from '../acl/acl-roles.js';
import { isSecretTaken } from '../acl/acl-tokens.js';
import type { ObjectKind, PreparedObject } from './object-kind.js';

/** A token keeps its expiry, even if this region would not issue it. */
const ANY_LIFETIME = { minTtlNs: 0n, maxTtlNs: 2n ** 63n };

export const POLICIES: ObjectKind = {
  table: ACL_POLICIES,
  needsAcls: true,
  decode(json) {
    const given = decodeAclPolicy(json);
    return {
      key: given.name,
      revision: `${given.modifyIndex} ${given.hash}`,
      isShared: true,
      prepare(reader, { resources }) {
        const stored = reader.get(ACL_POLICIES, given.name);
        const policy = prepareImportedPolicy(given, stored, resources);
        return { isSame: stored?.hash === policy.hash, write: (tx) => tx.put(ACL_POLICIES, policy) };
      },
    };
  },
};

export const ROLES: ObjectKind = {
  table: ACL_ROLES,
  needsAcls: true,
  decode(json) {
    const given = decodeAclRole(json);
    const revision = `${given.modifyIndex} ${given.hash}`;
    return { key: given.id, revision, isShared: true, prepare: (reader) => preparedRole(reader, given) };
  },
};

function preparedRole(reader: StateReader, given: AclRole): PreparedObject {
  if (!isUuid(given.id)) throw requestInvalid('the ID of a role must be a UUID');
  const stored = reader.get(ACL_ROLES, given.id);
  const { role, isUnchanged } = prepareRole(
    { ...given, id: stored?.id ?? '' },
    {
      roleById: () => stored,
      roleByName: (name) => roleByName(reader, name),
      // A role outlives the deletion of its policies.
      hasPolicy: () => true,
      newId: () => given.id,
    },
  );
  return { isSame: isUnchanged, write: (tx) => tx.put(ACL_ROLES, role) };
}

export const TOKENS: ObjectKind = {
  table: ACL_TOKENS,
  needsAcls: true,
  decode(json) {
    const given = decodeAclToken(json);
    const revision = `${given.modifyIndex} ${given.hash}`;
    const prepare = (reader: StateReader): PreparedObject => preparedToken(reader, given);
    return { key: given.accessorId, revision, isShared: given.isGlobal, prepare };
  },
};

function preparedToken(reader: StateReader, given: AclToken): PreparedObject {
  const { accessorId, secretId, createTimeNs } = given;
  if (!isUuid(accessorId) || !isUuid(secretId.reveal())) {
    throw requestInvalid('the AccessorID and SecretID of a token must be UUIDs');
  }
  const [holder] = reader.find(ACL_TOKENS, 'secret', secretDigest(secretId));
  if (holder?.accessorId !== accessorId && isSecretTaken(reader, secretId)) {
    // Both clusters were bootstrapped with one secret.
    if (holder?.type === 'management' && given.type === 'management') return { isSame: true, write: () => {} };
    throw requestInvalid('token secret is already in use');
  }
  const { token: checked } = prepareToken({ ...given, accessorId: '' }, ANY_LIFETIME, {
    existing: undefined,
    findRole: ({ id }) => reader.get(ACL_ROLES, id),
    isSecretTaken: () => false,
    nowNs: createTimeNs,
    newId: () => accessorId,
  });
  // Only role ids are stored, because role names may change.
  const token = { ...checked, secretId, roles: checked.roles.map(({ id }) => ({ id, name: '' })) };
  return { isSame: holder?.hash === token.hash, write: (tx) => tx.put(ACL_TOKENS, token) };
}
