import { goBytes, goIndex, goList, goString, goStruct } from '../wire/go-struct.js';
import type { WireOf } from '../wire/wire-schema.js';

const POLICY_LINK_WIRE = goStruct('ACLRolePolicyLink', { name: goString('Name') });

export const ACL_ROLE_WIRE = goStruct('ACLRole', {
  /** UUID; empty before it is created. */
  id: goString('ID'),
  /** Unique. */
  name: goString('Name'),
  description: goString('Description'),
  /** Policy names. */
  policies: goList('Policies', {
    type: { kind: 'object', schema: POLICY_LINK_WIRE },
    decode: (link: unknown, path: string): string => POLICY_LINK_WIRE.decode(link, path).name,
    encode: (name: string) => POLICY_LINK_WIRE.encode({ name }),
  }),
  /** BLAKE2b-256 of the content, base64; empty before it is computed. */
  hash: goBytes('Hash'),
  createIndex: goIndex('CreateIndex'),
  modifyIndex: goIndex('ModifyIndex'),
});

/** A named set of policies that tokens refer to by ID. */
export type AclRole = WireOf<typeof ACL_ROLE_WIRE>;

/** A role, in lists and on its own. */
export const encodeAclRole = (role: AclRole) => ACL_ROLE_WIRE.encode(role);

/** Decodes the output of {@link encodeAclRole} or a request body. @throws WIRE_INVALID */
export const decodeAclRole = (value: unknown): AclRole => ACL_ROLE_WIRE.decode(value);
