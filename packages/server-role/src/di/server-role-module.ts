import { combineModules } from '@steppe/agent-core/internal';
import { RESOURCE_MODULES } from '@steppe/region-api/internal';
import { authenticationModule } from './authentication-module.js';
import { caRotationModule } from './ca-rotation-module.js';
import { closedPortsModule } from './closed-ports-module.js';
import { clusterModule } from './cluster-module.js';
import { csiAttachmentsModule } from './csi-attachments-module.js';
import { enrollmentModule } from './enrollment-module.js';
import { forwardingModule } from './forwarding-module.js';
import { ingressWaitsModule } from './ingress-waits-module.js';
import { leaderSchedulingModule } from './leader-scheduling-module.js';
import { membershipModule } from './membership-module.js';
import { nodesModule } from './nodes-module.js';
import { overloadModule } from './overload-module.js';
import { replicationModule } from './replication-module.js';
import { rpcEndpointsModule } from './rpc-endpoints-module.js';
import { schedulerWorkersModule } from './scheduler-workers-module.js';
import { schedulingHealthModule } from './scheduling-health-module.js';
import { serverEventsModule } from './server-events-module.js';
import { storageModule } from './storage-module.js';
import { uploadTransferModule } from './upload-transfer-module.js';

/** Services of the server role, and the handlers of all resources. */
export const serverRoleModule = combineModules([
  storageModule,
  clusterModule,
  membershipModule,
  nodesModule,
  forwardingModule,
  rpcEndpointsModule,
  enrollmentModule,
  closedPortsModule,
  caRotationModule,
  authenticationModule,
  replicationModule,
  leaderSchedulingModule,
  schedulerWorkersModule,
  schedulingHealthModule,
  overloadModule,
  serverEventsModule,
  uploadTransferModule,
  csiAttachmentsModule,
  ingressWaitsModule,
  ...RESOURCE_MODULES,
]);
