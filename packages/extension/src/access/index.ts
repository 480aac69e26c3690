export { AclResource, defineAclResource } from './acl-resource.js';
export type { DefinedAclResource } from './acl-resource.js';
