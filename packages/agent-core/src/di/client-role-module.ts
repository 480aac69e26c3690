import { combineModules } from './combine-modules.js';
import { clientOptionsModule } from './client-options-module.js';
import { clientLinksModule } from './client-links-module.js';
import { clientServicesModule } from './client-services-module.js';
import { closedNodeModule } from './closed-ports-module.js';
import { taskLogsModule } from './task-logs-module.js';

/** Services of the client role. */
export const clientRoleModule = combineModules([
  clientOptionsModule,
  clientLinksModule,
  clientServicesModule,
  closedNodeModule,
  taskLogsModule,
]);
