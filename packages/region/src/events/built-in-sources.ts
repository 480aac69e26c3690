import { encodeAclPolicy, encodeAclRole, encodeAclTokenStub, NODE_POOL_WIRE } from '@steppe/domain';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS, NODE_POOLS } from '@steppe/state/internal';
import { tableEvents } from './event-source.js';
import { SERVICE_EVENTS } from './service-events.js';
import { VARIABLE_EVENTS } from './variable-events.js';
import { VOLUME_EVENTS } from './volume-events.js';

/** The sources of the built-in tables. Events of jobs, their scheduling and nodes depend on each other, so `StateEvents` derives them. */
export const DEFAULT_SOURCES = {
  nodePools: tableEvents('NodePool', NODE_POOLS, (pool) => NODE_POOL_WIRE.encode(pool)),
  aclPolicies: tableEvents('ACLPolicy', ACL_POLICIES, encodeAclPolicy),
  aclRoles: tableEvents('ACLRole', ACL_ROLES, encodeAclRole),
  // The secrets of tokens are not published.
  aclTokens: tableEvents('ACLToken', ACL_TOKENS, encodeAclTokenStub),
  services: SERVICE_EVENTS,
  variables: VARIABLE_EVENTS,
} as const;

/** `HostVolume` is not among the defaults, whose topics are part of the released type of `StateEvents`. */
export const EVENT_SOURCES = { ...DEFAULT_SOURCES, hostVolumes: VOLUME_EVENTS } as const;
