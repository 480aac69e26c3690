export {
  AgentHost,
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
} from './tokens.js';
export { baseModules } from './base-modules.js';
export { clientOnlyModule } from './client-only-module.js';
export { clientRoleModule } from './client-role-module.js';
export { commonModule } from './common-module.js';
export { composeAgent } from './compose-agent.js';
export { hostModule, httpListenerModule } from './host-module.js';
export { expressModule } from './express-module.js';
