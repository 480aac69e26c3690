/**
 * Authenticates callers on an agent that has no copy of the region's state.
 * @packageDocumentation
 */
export { AclGetPolicies, AclGetRoles, AclWhoAmI, AclWorkload } from './acl-methods.js';
export { CLOCK_LEEWAY_MS, PublishedKeys } from './published-keys.js';
export { RpcAclRemote } from './rpc-acl-remote.js';
export { EventFilter } from './event-filter.js';
