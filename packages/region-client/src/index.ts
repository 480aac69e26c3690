/**
 * Authenticates callers on an agent that has no copy of the region's state.
 * @packageDocumentation
 */
export { RpcAclRemote } from './rpc-acl-remote.js';
export { EventFilter } from './event-filter.js';
