import { combineModules } from '../di/combine-modules.js';
import { CONSOLE_API } from './console/contract.js';
import { consoleModule } from './console/module.js';
import { HEALTH_API } from './health/contract.js';
import { healthModule } from './health/module.js';
import { LOGS_API } from './logs/contract.js';
import { logsModule } from './logs/module.js';
import { PROFILES_API } from './profiles/contract.js';
import { profilesModule } from './profiles/module.js';
import { SELF_API } from './self/contract.js';
import { selfModule } from './self/module.js';
import { SERVERS_API } from './servers/contract.js';
import { serversModule } from './servers/module.js';
import { resourcesModule } from './resources-module.js';

/** The resources below `/v1/agent` that every agent answers. Those that only servers answer are in `@steppe/region-api`. */
export const agentApiModule = combineModules([
  resourcesModule([CONSOLE_API, HEALTH_API, LOGS_API, PROFILES_API, SELF_API, SERVERS_API]),
  consoleModule,
  healthModule,
  logsModule,
  profilesModule,
  selfModule,
  serversModule,
]);
