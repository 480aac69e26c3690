export { composeAgent } from '@steppe/agent-core/di';
export { baseModules } from '@steppe/agent-core/di';
export { clientOnlyModule } from '@steppe/agent-core/di';
export { clientRoleModule } from '@steppe/agent-core/di';
export { commonModule } from '@steppe/agent-core/di';
export { expressModule, httpListenerModule } from '@steppe/agent-core/di';
export { hostModule } from './host-module.js';
export {
  Agent,
  AgentAddresses,
  AgentIdentity,
  DefaultHttpErrorMapper,
  ErrorTable,
  ExpressApp,
  ExpressContribution,
  HealthCheck,
  HttpErrorMapper,
  HttpListenerSwitch,
  HttpRouteContribution,
  Reloadable,
  StatsSection,
  TargetResolver,
} from '@steppe/agent-core/di';
export { ClusterView, EventSource, SearchContext, ServerHost as AgentHost } from '@steppe/region-api/di';
export { contractsModule } from '@steppe/region-api/contracts';
export { serverRoleModule } from '@steppe/server-role';
export {
  aclRoutesModule,
  aclServerModule,
  jobsServerModule,
  roleRoutesModule,
  schedulingModule,
  schedulingRoutesModule,
} from './deprecated-modules.js';
