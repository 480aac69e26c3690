// Generated from ../resources.ts by list.test.ts; run it with UPDATE_DOCS=1.
import { ACL_API } from '../acl/contract.js';
import { ALLOCATIONS_API } from '../allocations/contract.js';
import { AUTH_METHODS_API } from '../auth-methods/contract.js';
import { BACKUPS_API } from '../backups/contract.js';
import { CA_API } from '../ca/contract.js';
import { CSI_API } from '../csi/contract.js';
import { DEPLOYMENTS_API } from '../deployments/contract.js';
import { EVALUATIONS_API } from '../evaluations/contract.js';
import { EVENTS_API } from '../events/contract.js';
import { IMPORT_API } from '../import/contract.js';
import { JOBS_API } from '../jobs/contract.js';
import { JOIN_API } from '../join/contract.js';
import { LOGIN_API } from '../login/contract.js';
import { MEMBERS_API } from '../members/contract.js';
import { NAMESPACES_API } from '../namespaces/contract.js';
import { NODE_POOLS_API } from '../node-pools/contract.js';
import { NODES_API } from '../nodes/contract.js';
import { RECENT_EVENTS_API } from '../recent-events/contract.js';
import { ROOT_KEYS_API } from '../root-keys/contract.js';
import { SCALING_API } from '../scaling/contract.js';
import { SCHEDULERS_API } from '../schedulers/contract.js';
import { SEARCH_API } from '../search/contract.js';
import { SERVERS_API } from '../servers/contract.js';
import { SERVICES_API } from '../services/contract.js';
import { SNAPSHOTS_API } from '../snapshots/contract.js';
import { UNIMPLEMENTED_API } from '../unimplemented/contract.js';
import { UPLOADS_API } from '../uploads/contract.js';
import { USAGE_API } from '../usage/contract.js';
import { VARIABLES_API } from '../variables/contract.js';
import { VOLUMES_API } from '../volumes/contract.js';

export const RESOURCE_CONTRACTS = [
  ACL_API,
  ALLOCATIONS_API,
  AUTH_METHODS_API,
  DEPLOYMENTS_API,
  EVALUATIONS_API,
  EVENTS_API,
  IMPORT_API,
  JOBS_API,
  JOIN_API,
  LOGIN_API,
  MEMBERS_API,
  NAMESPACES_API,
  NODE_POOLS_API,
  NODES_API,
  ROOT_KEYS_API,
  SCALING_API,
  SCHEDULERS_API,
  SEARCH_API,
  SERVERS_API,
  SERVICES_API,
  SNAPSHOTS_API,
  UNIMPLEMENTED_API,
  USAGE_API,
  VARIABLES_API,
  VOLUMES_API,
  BACKUPS_API,
  CA_API,
  RECENT_EVENTS_API,
  UPLOADS_API,
  CSI_API,
] as const;
