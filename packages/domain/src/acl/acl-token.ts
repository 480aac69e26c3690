import {
  encoderWithout,
  goBool,
  goBytes,
  goDuration,
  goIndex,
  goList,
  goOptionalTime,
  goSecret,
  goString,
  goStrings,
  goStruct,
  goTime,
} from '../wire/go-struct.js';
import type { WireOf } from '../wire/wire-schema.js';

const ROLE_LINK_WIRE = goStruct('ACLTokenRoleLink', {
  id: goString('ID'),
  /** Empty if only the ID is known. */
  name: goString('Name'),
});

/** A token's reference to a role. */
export type RoleLink = WireOf<typeof ROLE_LINK_WIRE>;

export const ACL_TOKEN_WIRE = goStruct('ACLToken', {
  /** UUID, or the name of a pseudo-token (`anonymous`). */
  accessorId: goString('AccessorID'),
  secretId: goSecret('SecretID'),
  name: goString('Name'),
  /** `client` or `management`; any string before validation. */
  type: goString('Type'),
  policies: goStrings('Policies'),
  roles: goList('Roles', {
    type: { kind: 'object', schema: ROLE_LINK_WIRE },
    decode: (link: unknown, path: string): RoleLink => ROLE_LINK_WIRE.decode(link, path),
    encode: (link: RoleLink) => ROLE_LINK_WIRE.encode(link),
  }),
  /** Whether the token is valid in every region. */
  isGlobal: goBool('Global'),
  /** BLAKE2b-256 of the content, base64; empty for none. */
  hash: goBytes('Hash'),
  /** Unix nanoseconds; `ZERO_TIME_NS` when unset. */
  createTimeNs: goTime('CreateTime'),
  /** When the token expires, Unix nanoseconds; `undefined` for never. */
  expirationTimeNs: goOptionalTime('ExpirationTime'),
  /** Nanoseconds; 0 for none. */
  expirationTtlNs: goDuration('ExpirationTTL'),
  createIndex: goIndex('CreateIndex'),
  modifyIndex: goIndex('ModifyIndex'),
});

/** A credential. The accessor ID is public; the holder presents the secret. */
export type AclToken = WireOf<typeof ACL_TOKEN_WIRE>;

/** One row of `GET /v1/acl/tokens`, without the secret. */
export const encodeAclTokenStub = encoderWithout(ACL_TOKEN_WIRE, 'ExpirationTTL', 'SecretID');

/** A complete token **including its secret**: for its holder, for management tokens, and for the stored state. */
export const encodeAclToken = (token: AclToken) => ACL_TOKEN_WIRE.encode(token);

/** Decodes the output of {@link encodeAclToken} or a request body. @throws WIRE_INVALID */
export const decodeAclToken = (value: unknown): AclToken => ACL_TOKEN_WIRE.decode(value);

export const ONE_TIME_TOKEN_WIRE = goStruct('OneTimeToken', {
  oneTimeSecretId: goSecret('OneTimeSecretID'),
  accessorId: goString('AccessorID'),
  /** Unix nanoseconds. */
  expiresAtNs: goTime('ExpiresAt'),
  createIndex: goIndex('CreateIndex'),
  modifyIndex: goIndex('ModifyIndex'),
});

/** Can be exchanged once for the token with this accessor ID. */
export type OneTimeToken = WireOf<typeof ONE_TIME_TOKEN_WIRE>;

export const encodeOneTimeToken = (token: OneTimeToken) => ONE_TIME_TOKEN_WIRE.encode(token);

/** Decodes the output of {@link encodeOneTimeToken}. @throws WIRE_INVALID */
export const decodeOneTimeToken = (value: unknown): OneTimeToken => ONE_TIME_TOKEN_WIRE.decode(value);
