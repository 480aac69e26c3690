import type { Table } from '../table/table.js';
import { ACL_BOOTSTRAP, ACL_POLICIES, ACL_ROLES, ACL_TOKENS, ONE_TIME_TOKENS } from './acl.js';
import { ALLOC_TOMBSTONES } from './alloc-tombstones.js';
import { ALLOCATIONS } from './allocations.js';
import { APP_CONTENTS, APPS, DOMAIN_OWNERS } from './apps.js';
import { AUTH_METHODS, BINDING_RULES } from './auth-methods.js';
import { AUTOPILOT_CONFIGURATION } from './autopilot.js';
import { CRASHES } from './crashes.js';
import { CSI_ATTACHERS, CSI_ATTACHMENTS, CSI_VOLUMES } from './csi.js';
import { DEPLOYMENTS } from './deployments.js';
import { EVALUATIONS } from './evaluations.js';
import { FORMER_NODES } from './former-nodes.js';
import { IMPORT_RECORDS } from './imports.js';
import { JOB_CHILDREN, PERIODIC_LAUNCHES } from './launches.js';
import { JOB_SUBMISSIONS, JOB_VERSIONS, JOBS, SCALING_EVENTS } from './jobs.js';
import { JOIN_TOKENS } from './join-tokens.js';
import { MACHINES } from './machines.js';
import { NODE_EVICTIONS } from './node-evictions.js';
import { NODE_SECRETS, NODES } from './nodes.js';
import { REGION_IDENTITY } from './region-identity.js';
import { RESTART_SLOTS } from './restart-slots.js';
import { SIGNING_KEYS } from './signing-keys.js';
import { SERVICE_INSTANCES, SERVICES } from './services.js';
import { HOST_VOLUMES, VOLUME_CLAIMS } from './volumes.js';
import { SCALING_POLICIES } from './scaling-policies.js';
import { UPLOADS } from './uploads.js';
import { VARIABLES } from './variables.js';
import { NAMESPACES, NODE_POOLS, SCHEDULER_CONFIGURATION } from './scheduling.js';

/** All of Steppe's own tables. */
export const BUILT_IN_TABLES: readonly Table[] = [
  NODES,
  NODE_SECRETS,
  FORMER_NODES,
  NODE_EVICTIONS,
  NODE_POOLS,
  NAMESPACES,
  JOBS,
  JOB_VERSIONS,
  JOB_SUBMISSIONS,
  SCALING_EVENTS,
  SCALING_POLICIES,
  PERIODIC_LAUNCHES,
  JOB_CHILDREN,
  EVALUATIONS,
  ALLOCATIONS,
  DEPLOYMENTS,
  RESTART_SLOTS,
  HOST_VOLUMES,
  VOLUME_CLAIMS,
  SERVICE_INSTANCES,
  SERVICES,
  SCHEDULER_CONFIGURATION,
  AUTOPILOT_CONFIGURATION,
  SIGNING_KEYS,
  VARIABLES,
  ACL_POLICIES,
  ACL_TOKENS,
  ACL_ROLES,
  ONE_TIME_TOKENS,
  ACL_BOOTSTRAP,
  REGION_IDENTITY,
  JOIN_TOKENS,
  AUTH_METHODS,
  BINDING_RULES,
  IMPORT_RECORDS,
  UPLOADS,
  CSI_VOLUMES,
  CSI_ATTACHMENTS,
  CSI_ATTACHERS,
  ALLOC_TOMBSTONES,
  APPS,
  APP_CONTENTS,
  DOMAIN_OWNERS,
  MACHINES,
  CRASHES,
];
