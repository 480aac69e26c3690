import { AbortScope, BackgroundWork } from '@steppe/runtime/internal';
import type { RouteAccess } from '../access/route-access.js';
import { apiError } from '../errors/api-error.js';
import type { JsonSchema } from '../openapi/json-schema.js';
import type { Reply } from '../reply/reply.js';
import type { ApiCall } from '../request/api-call.js';
import type { ApiRequest } from '../request/api-request.js';
import type { AnyHttpRoute } from '../routing/route.js';

/** @throws PERMISSION_UNCHECKED for a successful reply of a handler that skipped its ACL check */
export function assertChecked(reply: Reply, route: AnyHttpRoute, access: RouteAccess, method: string): Reply {
  const isError = 'status' in reply && reply.status >= 400;
  if (!access.isCheckPending || isError || isEmptyRead(reply, route, method)) return reply;
  throw apiError('PERMISSION_UNCHECKED', route.path);
}

/**
 * A handler that checks each row runs no check without rows. Its reply is the one that a caller without any right gets, so
 * it shows nothing, as long as it has no headers. Built-in routes, which list their checks, always run one.
 */
function isEmptyRead(reply: Reply, { acl, describes, mutates }: AnyHttpRoute, method: string): boolean {
  const isRead = (method === 'GET' || method === 'HEAD') && mutates !== true;
  if (!isRead || acl?.handlerChecks !== undefined || reply.kind !== 'json' || reply.headers !== undefined) return false;
  return isEmpty(reply.value, describes?.reply);
}

/** An empty list or map, or an object of such. A key can be data too, unless the route's description has it. */
function isEmpty(value: unknown, shape: unknown): boolean {
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return false;
  if (Array.isArray(value)) return value.length === 0;
  const isPlain = Reflect.getPrototypeOf(Reflect.getPrototypeOf(value) ?? Object.prototype) === null;
  const { properties = {} } = Object(shape) as JsonSchema;
  return (
    isPlain &&
    Object.entries(value).every(([key, part]) => Object.hasOwn(properties, key) && isEmpty(part, properties[key]))
  );
}

/** Ends a stream when its caller loses permission, and rejects a reply if that has already happened. */
export function whileAllowed(reply: Reply, request: ApiRequest<never>, call: ApiCall): Reply {
  if (reply.kind === 'stream') {
    return {
      ...reply,
      // The scope needs no release, because the request's signal aborts when the request ends.
      run: (sink, { signal }) => {
        const running = reply.run(sink, { signal: new AbortScope({ signals: [signal, request.signal] }).signal });
        return new BackgroundWork('request', `${call.method} ${request.contract?.path ?? ''}`, 'streaming').until(
          running,
        );
      },
    };
  }
  if (request.isEnded && !call.signal.aborted) throw request.signal.reason as Error;
  return reply;
}
