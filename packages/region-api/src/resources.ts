import { aclModule } from './acl/module.js';
import { allocationsModule } from './allocations/module.js';
import { appsModule } from './apps/module.js';
import { authMethodsModule } from './auth-methods/module.js';
import { backupsModule } from './backups/module.js';
import { csiModule } from './csi/module.js';
import { deploymentsModule } from './deployments/module.js';
import { evaluationsModule } from './evaluations/module.js';
import { eventsModule } from './events/module.js';
import { importModule } from './import/module.js';
import { jobsModule } from './jobs/module.js';
import { caModule } from './ca/module.js';
import { joinModule } from './join/module.js';
import { loginModule } from './login/module.js';
import { machinesModule } from './machines/module.js';
import { membersModule } from './members/module.js';
import { namespacesModule } from './namespaces/module.js';
import { nodePoolsModule } from './node-pools/module.js';
import { nodesModule } from './nodes/module.js';
import { recentEventsModule } from './recent-events/module.js';
import { rootKeysModule } from './root-keys/module.js';
import { scalingModule } from './scaling/module.js';
import { schedulersModule } from './schedulers/module.js';
import { searchModule } from './search/module.js';
import { serversModule } from './servers/module.js';
import { servicesModule } from './services/module.js';
import { snapshotsModule } from './snapshots/module.js';
import { unimplementedModule } from './unimplemented/module.js';
import { uploadsModule } from './uploads/module.js';
import { usageModule } from './usage/module.js';
import { variablesModule } from './variables/module.js';
import { volumesModule } from './volumes/module.js';
import type { ContainerModule } from 'inversify';

/** The modules of all resources. `contracts/list.ts` is generated from this list. */
export const RESOURCE_MODULES: readonly ContainerModule[] = [
  aclModule,
  allocationsModule,
  appsModule,
  authMethodsModule,
  backupsModule,
  csiModule,
  deploymentsModule,
  evaluationsModule,
  eventsModule,
  importModule,
  jobsModule,
  joinModule,
  caModule,
  loginModule,
  machinesModule,
  membersModule,
  namespacesModule,
  nodePoolsModule,
  nodesModule,
  recentEventsModule,
  rootKeysModule,
  scalingModule,
  schedulersModule,
  searchModule,
  serversModule,
  servicesModule,
  snapshotsModule,
  unimplementedModule,
  uploadsModule,
  usageModule,
  variablesModule,
  volumesModule,
];
