/**
 * Everything that a program needs to run or extend an agent. `@steppe/agent/di` has the tokens and modules.
 * @packageDocumentation
 */
export { Agent, runAgent, loadConfiguredExtensions, nodeProcess } from '@steppe/agent-core';
export type { AgentDeps } from './agent-deps.js';
export type { AgentProcess, AgentSignal } from '@steppe/agent-core';

export type { AgentIdentity } from '@steppe/agent-core';
export { memberName, AgentAddresses, BUILD, versionText } from '@steppe/agent-core';

export { defineRoute, requirementOf, permissionsOf } from '@steppe/http';
export { apiDocument } from '@steppe/agent-core';
export type { ApiDocument, OtherContent, ParameterDescription, RouteDescription } from '@steppe/http';
/** Forms of values for the descriptions of routes. */
export { shapes, ApiRequest, Query, bytes, chunks, empty, json, plainText, stream } from '@steppe/http';
export type { JsonSchema, Shape } from '@steppe/http/schema';
export type {
  AclRule,
  RequestRequirement,
  RequestTarget,
  Requirement,
  RuleRequirement,
  TokenErrorStyle,
  AnyHttpRoute,
  HttpMethod,
  HttpRoute,
  HttpRouteContribution,
  RoleRule,
  PathParameters,
  CommonParameters,
  ByteSink,
  Reply,
  ReplyHeaders,
  StreamWriter,
  HttpErrorMapper,
  HttpFailure,
  ExpressContribution,
  RequestHandler,
  UpgradeHandler,
} from '@steppe/http';

export type { HealthCheck, HealthCheckOptions, HealthResult, StatsSection, Reloadable } from '@steppe/agent-core';
export { HEALTHY } from '@steppe/agent-core';

export type {
  BlockingReadOptions,
  ClusterView,
  MembersView,
  NodePage,
  ReadOptions,
  StateRead,
  StateServer,
} from '@steppe/region-api';
export type { TargetQuery, TargetResolver, Destination, AgentName, AnsweredBy } from '@steppe/http';
export { AGENT_METRICS, verifyAuditLog } from '@steppe/agent-core';
export type { AuditVerdict } from '@steppe/agent-core';

export { API_ERRORS, apiError, TableErrorMapper } from './api-errors.js';
export type { ApiError, ApiErrorCode, ApiErrorDetail } from './api-errors.js';
export { nodeHost, runAgentCommand } from './node-host.js';
export type { AgentFactory } from './node-host.js';
export type { ServerHost as AgentHost } from '@steppe/region-api';
export type { ErrorTable } from '@steppe/http';
