export {
  composeAgent,
  baseModules,
  clientOnlyModule,
  clientRoleModule,
  commonModule,
  expressModule,
  httpListenerModule,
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
export { hostModule } from './host-module.js';
export { ClusterView, EventSource, SearchContext, ServerHost as AgentHost } from '@steppe/region-api/di';
export { contractsModule } from '@steppe/region-api/contracts';
export { serverRoleModule } from '@steppe/server-role';
