/**
 * The HTTP API of an agent: routes as data, requests, replies and errors.
 * @packageDocumentation
 */
export { errorFactory } from './errors/error-table.js';
export { TableErrorMapper } from './errors/error-mapper.js';
export { shapes } from './openapi/shapes.js';
export { defineContract, routesOf } from './routing/contracts.js';
export type { ChoosingHandler, RouteContracts, RouteHandlers } from './routing/contracts.js';
export type {
  RouteContract,
  AnyHttpRoute,
  HttpMethod,
  HttpRoute,
  HttpRouteContribution,
  RoleRule,
} from './routing/route.js';
export { MANAGEMENT, checkedByHandler, inNamespace } from './access/acl-rule.js';
export type {
  AclRule,
  RequestRequirement,
  RequestTarget,
  Requirement,
  RuleRequirement,
  TokenErrorStyle,
} from './access/acl-rule.js';
export { apiError } from './errors/api-error.js';
export type { HttpErrorMapper, HttpFailure } from './errors/error-mapper.js';
export type { ErrorTable, ErrorFactory, ErrorRow, StatusError } from './errors/error-table.js';
export type { ExpressContribution } from './hosting/express-host.js';
export type { RequestHandler } from './hosting/request-handler.js';
export type { OtherContent, ParameterDescription, RouteDescription } from './openapi/route-description.js';
export type { ByteSink, Reply, ReplyHeaders, StreamWriter } from './reply/reply.js';
export { bytes, chunks, empty, json, plainText, stream } from './reply/reply.js';
export { ApiRequest } from './request/api-request.js';
export type { CommonParameters } from './request/common-parameters.js';
export { jsonBody } from './request/json-body.js';
export type { PathParameters } from './request/path-parameters.js';
export { Query } from './request/query.js';
export { ANY_SERVER, LEADER_OF_REGION } from './routing/answered-by.js';
export type { AgentName, AnsweredBy } from './routing/answered-by.js';
export type { Destination } from './routing/destination.js';
export { defineRoute } from './routing/route.js';
export type { TargetQuery, TargetResolver } from './routing/target-resolver.js';
export type { UpgradeHandler } from './socket/upgrade-handler.js';
