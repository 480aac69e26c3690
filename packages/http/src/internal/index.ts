/**
 * Shared with Steppe's other packages. Not a public API: it may change in any release.
 * @packageDocumentation
 */
export { HTTP_ERRORS } from '../errors/api-error.js';
export { WorkGate } from '../admission/work-gate.js';
export { AclGate, isTokenError } from '../access/acl-gate.js';
export {
  checkedLater,
  inRequestedNamespace,
  inSomeNamespace,
  namespacePermission,
  Permission,
  plainPermission,
  withChecks,
  withFilters,
} from '../access/permission.js';
export { decodedBody, RequestBody, wireBody } from '../request/request-body.js';
export type { HandlerCheck } from '../access/acl-rule.js';
export { OriginGuard } from '../access/origin-guard.js';
export { createExpressApp, ExpressHost } from '../hosting/express-host.js';
export { MiddlewareWatch, SLOW_REPLY_MS } from '../hosting/middleware-watch.js';
export { failureFields } from '../errors/failure-fields.js';
export { HostedUpgrades } from '../hosting/hosted-upgrades.js';
export { LateLayers } from '../hosting/late-layers.js';
export { MountedApi } from '../hosting/mounted-api.js';
export { HttpListener } from '../listener/http-listener.js';
export { ParseErrors } from '../listener/parse-errors.js';
export type { TlsSettings } from '../listener/tls-settings.js';
export { assertUsable, loadTlsOptions } from '../listener/tls-settings.js';
export { HTTP_METRICS } from '../metrics.js';
export { buildApiDocument } from '../openapi/api-document.js';
export { ApiDispatcher } from '../pipeline/api-dispatcher.js';
export type { AuditedCall, AuditedRequest, AuditedRoute, RequestAdmission } from '../pipeline/ports.js';
export { RequestPipeline } from '../pipeline/request-pipeline.js';
export type { EncodedReply } from '../reply/encode-reply.js';
export { encodeReply } from '../reply/encode-reply.js';
export type { ApiCall, ReceivedCall } from '../request/api-call.js';
export { carriedHeaders } from '../request/api-call.js';
export { authenticatedLabel } from '../request/body-budget.js';
export { presentedToken } from '../request/presented-token.js';
export { namesAgent, PASS_ON_PREFIX } from '../routing/named-target.js';
export { RouteTable, routeFor } from '../routing/route-table.js';
export type { AllocationQuery } from '../routing/target-resolver.js';
export { WebSocketCalls } from '../socket/web-socket-calls.js';
export { checkArguments } from '../access/check-arguments.js';
export { checkRouteResources } from '../access/route-resources.js';
export { inMib } from '../errors/error-table.js';
export { whenReady } from '../pipeline/when-ready.js';
export { JSON_HEADERS, JSON_TYPE } from '../reply/reply.js';
export { StreamSlots } from '../reply/stream-slots.js';
export type { StreamSlotsOptions } from '../reply/stream-slots.js';
export { bodyText, decodeJsonObject, fieldsByLowerCaseName, SMALL_BODY } from '../request/body.js';
export { flagParameter } from '../request/flag-parameter.js';
export { encodePageToken } from '../request/page-token.js';
export { MountedRoutes } from '../routing/mounted-routes.js';
export { samplePath } from '../hosting/express-layers.js';
export {
  AGENT_READ,
  AGENT_WRITE,
  anyOf,
  namespaceOf,
  NODE_READ,
  NODE_WRITE,
  OPERATOR_READ,
  OPERATOR_WRITE,
  requirementOf,
} from '../access/acl-rule.js';
export { permissionsOf } from '../access/route-permissions.js';
export type { ApiDocument } from '../openapi/api-document.js';
export { AUTHORITATIVE, ONLY_LEADER_OF_REGION, SERVER_OF_REGION } from '../routing/answered-by.js';
export { CHOSEN_BY_HANDLER } from '../routing/contracts.js';
