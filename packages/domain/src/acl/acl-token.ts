import { flag, integer, list, text, textList, type WireOf } from '../wire/wire-schema.js';
import {
  aclWireSchema,
  digest,
  durationNs,
  encoderWithout,
  optionalTimestampNs,
  secret,
  timestampNs,
} from './acl-wire.js';

const ROLE_LINK_WIRE = aclWireSchema('ACLTokenRoleLink', {
  id: text('ID'),
  /** Empty if only the ID is known. */
  name: text('Name'),
});

/** A token's reference to a role. */
export type RoleLink = WireOf<typeof ROLE_LINK_WIRE>;

export const ACL_TOKEN_WIRE = aclWireSchema('ACLToken', {
  /** UUID, or the name of a pseudo-token (`anonymous`). */
  accessorId: text('AccessorID'),
  secretId: secret('SecretID'),
  name: text('Name'),
  /** `client` or `management`; any string before validation. */
  type: text('Type'),
  policies: textList('Policies'),
  roles: list('Roles', ROLE_LINK_WIRE),
  /** Whether the token is valid in every region. */
  isGlobal: flag('Global'),
  /** BLAKE2b-256 of the content, base64; empty for none. */
  hash: digest('Hash'),
  /** Unix nanoseconds; `ZERO_TIME_NS` when unset. */
  createTimeNs: timestampNs('CreateTime'),
  /** When the token expires, Unix nanoseconds; `undefined` for never. */
  expirationTimeNs: optionalTimestampNs('ExpirationTime'),
  /** Nanoseconds; 0 for none. */
  expirationTtlNs: durationNs('ExpirationTTL'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});

/** A credential. The accessor ID is public; the holder presents the secret. */
export type AclToken = WireOf<typeof ACL_TOKEN_WIRE>;

/** One row of `GET /v1/acl/tokens`, without the secret. */
export const encodeAclTokenStub = encoderWithout(ACL_TOKEN_WIRE, 'ExpirationTTL', 'SecretID');

/** A complete token **including its secret**: for its holder, for management tokens, and for the stored state. */
export const encodeAclToken = (token: AclToken) => ACL_TOKEN_WIRE.encode(token);

/** Decodes the output of {@link encodeAclToken} or a request body. @throws WIRE_INVALID */
export const decodeAclToken = (value: unknown): AclToken => ACL_TOKEN_WIRE.decode(value);

export const ONE_TIME_TOKEN_WIRE = aclWireSchema('OneTimeToken', {
  oneTimeSecretId: secret('OneTimeSecretID'),
  accessorId: text('AccessorID'),
  /** Unix nanoseconds. */
  expiresAtNs: timestampNs('ExpiresAt'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});

/** Can be exchanged once for the token with this accessor ID. */
export type OneTimeToken = WireOf<typeof ONE_TIME_TOKEN_WIRE>;

export const encodeOneTimeToken = (token: OneTimeToken) => ONE_TIME_TOKEN_WIRE.encode(token);

/** Decodes the output of {@link encodeOneTimeToken}. @throws WIRE_INVALID */
export const decodeOneTimeToken = (value: unknown): OneTimeToken => ONE_TIME_TOKEN_WIRE.decode(value);
