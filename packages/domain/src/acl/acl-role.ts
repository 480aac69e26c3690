import { integer, list, text, type WireOf } from '../wire/wire-schema.js';
import { aclWireSchema, digest, type AclWireSchema } from './acl-wire.js';

const POLICY_LINK_WIRE = aclWireSchema('ACLRolePolicyLink', { name: text('Name') });

/** In memory, a link is only the name. */
const POLICY_NAME_WIRE: AclWireSchema<string, { Name: string }> = {
  ...POLICY_LINK_WIRE,
  empty: '',
  decode: (link, path) => POLICY_LINK_WIRE.decode(link, path).name,
  encode: (name) => POLICY_LINK_WIRE.encode({ name }),
  encodeFields: (name, names) => POLICY_LINK_WIRE.encodeFields({ name }, names),
  encodeSparse: (name) => POLICY_LINK_WIRE.encodeSparse({ name }),
  write: (name) => POLICY_LINK_WIRE.write({ name }),
  writeSparse: (name) => POLICY_LINK_WIRE.writeSparse({ name }),
};

export const ACL_ROLE_WIRE = aclWireSchema('ACLRole', {
  /** UUID; empty before it is created. */
  id: text('ID'),
  /** Unique. */
  name: text('Name'),
  description: text('Description'),
  /** Policy names. */
  policies: list('Policies', POLICY_NAME_WIRE),
  /** BLAKE2b-256 of the content, base64; empty before it is computed. */
  hash: digest('Hash'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});

/** A named set of policies that tokens refer to by ID. */
export type AclRole = WireOf<typeof ACL_ROLE_WIRE>;

/** A role, in lists and on its own. */
export const encodeAclRole = (role: AclRole) => ACL_ROLE_WIRE.encode(role);

/** Decodes the output of {@link encodeAclRole} or a request body. @throws WIRE_INVALID */
export const decodeAclRole = (value: unknown): AclRole => ACL_ROLE_WIRE.decode(value);
