import { closedPortsModule } from './closed-ports-module.js';
import { combineModules } from './combine-modules.js';
import { joinModule } from './join-module.js';
import { agentApiModule } from '../agent-api/module.js';
import { lifecycleModule } from './lifecycle-module.js';
import { observabilityModule } from './observability-module.js';
import { metricsModule } from './metrics-module.js';
import { rpcModule } from './rpc-module.js';
import { stallsModule } from './stalls-module.js';
import { tlsModule } from './tls-module.js';
import { certificatesModule } from './certificates-module.js';
import { httpModule } from './http-module.js';
import { agentRoutesModule } from './agent-routes-module.js';
import { clientRoutesModule } from './client-routes-module.js';
import { diagnosticsModule } from './diagnostics-module.js';

/** Services of every agent, regardless of its roles. The app binds `AgentConfig` and `AgentHost`. */
export const commonModule = combineModules([
  lifecycleModule,
  observabilityModule,
  metricsModule,
  // Before the services that use the files, whose own checks of a reload say less.
  tlsModule,
  rpcModule,
  httpModule,
  certificatesModule,
  closedPortsModule,
  joinModule,
  agentApiModule,
  agentRoutesModule,
  clientRoutesModule,
  diagnosticsModule,
  stallsModule,
]);
