/**
 * Everything that a program needs to run or extend an agent. `@steppe/agent/di` has the tokens and modules.
 * @packageDocumentation
 */
export { Agent } from '@steppe/agent-core';
export type { AgentDeps } from './agent-deps.js';
export { runAgent } from '@steppe/agent-core';
export type { AgentProcess, AgentSignal } from '@steppe/agent-core';
export { loadConfiguredExtensions, nodeProcess } from '@steppe/agent-core';

export type { AgentIdentity } from '@steppe/agent-core';
export { memberName } from '@steppe/agent-core';
export { AgentAddresses } from '@steppe/agent-core';
export { BUILD, versionText } from '@steppe/agent-core';

export { defineRoute } from '@steppe/http';
export { requirementOf } from '@steppe/http';
export { permissionsOf } from '@steppe/http';
export { apiDocument } from '@steppe/agent-core';
export type { ApiDocument } from '@steppe/http';
export type { OtherContent, ParameterDescription, RouteDescription } from '@steppe/http';
/** Forms of values for the descriptions of routes. */
export { shapes } from '@steppe/http';
export type { JsonSchema, Shape } from '@steppe/http/schema';
export type {
  AclRule,
  RequestRequirement,
  RequestTarget,
  Requirement,
  RuleRequirement,
  TokenErrorStyle,
} from '@steppe/http';
export type { AnyHttpRoute, HttpMethod, HttpRoute, HttpRouteContribution, RoleRule } from '@steppe/http';
export type { PathParameters } from '@steppe/http';
export { ApiRequest } from '@steppe/http';
export { Query } from '@steppe/http';
export type { CommonParameters } from '@steppe/http';
export { bytes, chunks, empty, json, plainText, stream } from '@steppe/http';
export type { ByteSink, Reply, ReplyHeaders, StreamWriter } from '@steppe/http';
export type { HttpErrorMapper, HttpFailure } from '@steppe/http';
export type { ExpressContribution } from '@steppe/http';
export type { RequestHandler } from '@steppe/http';
export type { UpgradeHandler } from '@steppe/http';

export type { HealthCheck, HealthCheckOptions, HealthResult } from '@steppe/agent-core';
export { HEALTHY } from '@steppe/agent-core';
export type { StatsSection } from '@steppe/agent-core';
export type { Reloadable } from '@steppe/agent-core';

export type {
  BlockingReadOptions,
  ClusterView,
  MembersView,
  NodePage,
  ReadOptions,
  StateRead,
  StateServer,
} from '@steppe/region-api';
export type { TargetQuery, TargetResolver } from '@steppe/http';
export type { Destination } from '@steppe/http';
export type { AgentName, AnsweredBy } from '@steppe/http';
export { AGENT_METRICS } from '@steppe/agent-core';
export { verifyAuditLog } from '@steppe/agent-core';
export type { AuditVerdict } from '@steppe/agent-core';

export { API_ERRORS, apiError, TableErrorMapper } from './api-errors.js';
export type { ApiError, ApiErrorCode, ApiErrorDetail } from './api-errors.js';
export { nodeHost, runAgentCommand } from './node-host.js';
export type { AgentFactory } from './node-host.js';
export type { ServerHost as AgentHost } from '@steppe/region-api';
export type { ErrorTable } from '@steppe/http';
