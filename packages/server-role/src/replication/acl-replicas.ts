import { decodeAclPolicy, decodeAclRole, decodeAclToken, type AclToken } from '@steppe/domain';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS } from '@steppe/state/internal';
import { TableReplica, type Replica } from '@steppe/region/internal';

const hashOf = ({ hash }: { readonly hash: string }): string => hash;
/** ACL objects can always be deleted: tokens and roles keep the names, which then grant nothing. */
const isUsed = (): boolean => false;
const isShared = (): boolean => true;

/** ACL objects that all regions share. */
export const ACL_REPLICAS: readonly Replica[] = [
  new TableReplica({
    what: 'policies',
    table: ACL_POLICIES,
    listPath: '/v1/acl/policies',
    decode: decodeAclPolicy,
    fetchPath: (name) => `/v1/acl/policy/${encodeURIComponent(name)}`,
    hashOf,
    isShared,
    isUsed,
  }),
  new TableReplica({
    what: 'roles',
    table: ACL_ROLES,
    listPath: '/v1/acl/roles',
    decode: decodeAclRole,
    fetchPath: (id) => `/v1/acl/role/${encodeURIComponent(id)}`,
    hashOf,
    isShared,
    isUsed,
  }),
  new TableReplica({
    what: 'tokens',
    table: ACL_TOKENS,
    listPath: '/v1/acl/tokens',
    decode: decodeAclToken,
    fetchPath: (accessor) => `/v1/acl/token/${encodeURIComponent(accessor)}`,
    hashOf,
    // Local tokens are not replicated.
    isShared: ({ isGlobal }: AclToken) => isGlobal,
    isUsed,
  }),
];
