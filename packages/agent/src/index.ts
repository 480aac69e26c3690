/**
 * Everything that a program needs to run or extend an agent. `@steppe/agent/di` has the tokens and modules.
 * @packageDocumentation
 */
export { Agent, loadConfiguredExtensions } from '@steppe/agent-core';

export type { AgentIdentity } from '@steppe/agent-core';
export { AgentAddresses, BUILD } from '@steppe/agent-core';

export { defineRoute } from '@steppe/http';
export type { OtherContent, ParameterDescription, RouteDescription } from '@steppe/http';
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

export { API_ERRORS, apiError, TableErrorMapper } from './api-errors.js';
export type { ApiError, ApiErrorCode, ApiErrorDetail } from './api-errors.js';
export { nodeHost, runAgentCommand } from './node-host.js';
export type { AgentFactory } from './node-host.js';
export type { ServerHost as AgentHost } from '@steppe/region-api';
export type { ErrorTable } from '@steppe/http';
