import { aclLegacy } from '../acl/legacy.js';
import { allocationsLegacy } from '../allocations/legacy.js';
import { deploymentsLegacy } from '../deployments/legacy.js';
import { evaluationsLegacy } from '../evaluations/legacy.js';
import { eventsLegacy } from '../events/legacy.js';
import { jobsLegacy } from '../jobs/legacy.js';
import { membersLegacy } from '../members/legacy.js';
import { namespacesLegacy } from '../namespaces/legacy.js';
import { nodePoolsLegacy } from '../node-pools/legacy.js';
import { nodesLegacy } from '../nodes/legacy.js';
import { rootKeysLegacy } from '../root-keys/legacy.js';
import { scalingLegacy } from '../scaling/legacy.js';
import { schedulersLegacy } from '../schedulers/legacy.js';
import { searchLegacy } from '../search/legacy.js';
import { serversLegacy } from '../servers/legacy.js';
import { servicesLegacy } from '../services/legacy.js';
import { snapshotsLegacy } from '../snapshots/legacy.js';
import { unimplementedLegacy } from '../unimplemented/legacy.js';
import { variablesLegacy } from '../variables/legacy.js';
import { volumesLegacy } from '../volumes/legacy.js';

export const LEGACY = {
  acl: aclLegacy,
  allocations: allocationsLegacy,
  deployments: deploymentsLegacy,
  evaluations: evaluationsLegacy,
  events: eventsLegacy,
  jobs: jobsLegacy,
  members: membersLegacy,
  namespaces: namespacesLegacy,
  'node-pools': nodePoolsLegacy,
  nodes: nodesLegacy,
  'root-keys': rootKeysLegacy,
  scaling: scalingLegacy,
  schedulers: schedulersLegacy,
  search: searchLegacy,
  servers: serversLegacy,
  services: servicesLegacy,
  snapshots: snapshotsLegacy,
  unimplemented: unimplementedLegacy,
  variables: variablesLegacy,
  volumes: volumesLegacy,
};
