export { Authenticator } from './authenticator.js';
export type { Authentication, Principal } from './authenticator.js';
export { AclResource, defineAclResource } from './acl-resource.js';
export type { DefinedAclResource } from './acl-resource.js';
