import {
  decodeAclPolicy,
  decodeAclRole,
  decodeAclToken,
  encodeAclPolicy,
  encodeAclRole,
  encodeAclToken,
  type AclPolicy,
  type AclRole,
  type AclToken,
} from '@steppe/domain';
import { fields, type Infer } from '@steppe/domain/schema/internal';
import { secretDigest } from '@steppe/domain/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, orderedNumber, type RowIndexes, type Unindexed } from '../table/table.js';
import { UNINDEXED, wireCodec } from '../table/wire-codec.js';

/**
 * Placeholder for an unreadable policy or role, which may have had deny rules. Its rules do not parse, so every agent
 * rejects the tokens that have it. No stored policy can have its name.
 */
export const UNREADABLE_POLICY: AclPolicy = Object.freeze({
  name: '(unreadable)',
  description: 'The stored row cannot be read. Write it again, or delete it.',
  rules: '!unreadable',
  jobAcl: undefined,
  hash: '',
  ...UNINDEXED,
});

/** The job that an unreadable policy is attached to, if that part of it is intact. */
function attachmentIn(stored: string): AclPolicy['jobAcl'] {
  try {
    const part = /"JobACL":\{(?:"\w+":"(?:[^"\\]|\\.)*",?)+\}/.exec(stored)?.[0] ?? '';
    return decodeAclPolicy(JSON.parse(`{${part}}`)).jobAcl;
  } catch {
    return undefined;
  }
}

/** By name. */
export const ACL_POLICIES = defineTable<AclPolicy>({
  name: 'acl_policies',
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: wireCodec((row) => encodeAclPolicy({ ...row, ...UNINDEXED }), decodeAclPolicy, ['Rules', 'JobACL']),
  placeholder: ({ key, value }) => ({ ...UNREADABLE_POLICY, name: key, jobAcl: attachmentIn(value) }),
});

const TOKEN_ORIGIN = v.object({ Login: v.nullish(v.object({ method: v.string(), subject: v.string() })) });

interface AclTokenRow extends AclToken {
  /**
   * The login that created the token, or `null` if there was none. It is unknown for imported and replicated tokens,
   * and for those of 0.2.0 and earlier.
   */
  readonly login?: { readonly method: string; readonly subject: string } | null | undefined;
}

/** By accessor ID, with their secrets, because the API shows them to management tokens. */
export const ACL_TOKENS = defineTable<AclTokenRow>({
  name: 'acl_tokens',
  isBuiltIn: true,
  key: ({ accessorId }) => accessorId,
  codec: wireCodec<Unindexed<AclTokenRow>>(
    (row) => ({ ...encodeAclToken({ ...row, ...UNINDEXED }), ...(row.login !== undefined && { Login: row.login }) }),
    (value) => ({ ...decodeAclToken(value), login: v.parse(TOKEN_ORIGIN, value).Login }),
    ['SecretID', 'Type', 'Policies', 'Roles', 'ExpirationTime'],
  ),
  indexes: {
    secret: { values: ({ secretId }) => secretDigest(secretId), unique: true },
    created: { values: ({ createIndex }) => orderedNumber(createIndex) },
    expiring: { values: ({ expirationTimeNs }) => (expirationTimeNs === undefined ? undefined : 'true') },
    // The empty string finds the tokens whose origin is unknown.
    method: { values: ({ login }) => (login === undefined ? '' : login?.method) },
    subject: { values: ({ login }) => (login ? JSON.stringify([login.method, login.subject]) : undefined) },
  },
});

/** By id. */
export const ACL_ROLES = defineTable<AclRole>({
  name: 'acl_roles',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: wireCodec((row) => encodeAclRole({ ...row, ...UNINDEXED }), decodeAclRole, ['Name', 'Policies']),
  placeholder: ({ key }) => ({
    id: key,
    name: `${UNREADABLE_POLICY.name} ${key}`,
    description: UNREADABLE_POLICY.description,
    policies: [UNREADABLE_POLICY.name],
    hash: '',
  }),
  indexes: { name: { values: ({ name }) => name, unique: true } },
});

const ONE_TIME_TOKEN_ROW = fields({
  accessorId: v.string(),
  /** See {@link secretDigest}. */
  digest: v.string(),
  /** Unix milliseconds. */
  expiresAtMs: v.number(),
});
/** The stored part of a one-time token. Only the caller who requested it ever sees the secret. */
export interface OneTimeTokenRow extends Infer<typeof ONE_TIME_TOKEN_ROW>, RowIndexes {}

/** By accessor ID; each has at most one. */
export const ONE_TIME_TOKENS = defineTable<OneTimeTokenRow>({
  name: 'one_time_tokens',
  isBuiltIn: true,
  key: ({ accessorId }) => accessorId,
  codec: checkedJsonCodec(ONE_TIME_TOKEN_ROW, ['digest']),
  indexes: { secret: { values: ({ digest }) => digest, unique: true } },
});

const ACL_BOOTSTRAP_ROW = fields({
  accessorId: v.string(),
});
/** Records that the first management token was created. A reset has to name the index of this row. */
export interface AclBootstrap extends Infer<typeof ACL_BOOTSTRAP_ROW>, RowIndexes {}

/** At most one row, with the key {@link ACL_BOOTSTRAP_KEY}. */
export const ACL_BOOTSTRAP = defineTable<AclBootstrap>({
  name: 'acl_bootstrap',
  isBuiltIn: true,
  key: () => ACL_BOOTSTRAP_KEY,
  codec: checkedJsonCodec(ACL_BOOTSTRAP_ROW, []),
  // Without the row, anybody could bootstrap again.
  placeholder: () => ({ accessorId: '' }),
});
export const ACL_BOOTSTRAP_KEY = 'bootstrap';
