import { AbortScope } from '@steppe/runtime/internal';
import type { RouteAccess } from '../access/route-access.js';
import { apiError } from '../errors/api-error.js';
import type { Reply } from '../reply/reply.js';
import type { ApiCall } from '../request/api-call.js';
import type { ApiRequest } from '../request/api-request.js';
import type { AnyHttpRoute } from '../routing/route.js';

/** @throws PERMISSION_UNCHECKED for a successful reply of a handler that skipped its ACL check */
export function assertChecked(reply: Reply, route: AnyHttpRoute, access: RouteAccess): Reply {
  const isError = 'status' in reply && reply.status >= 400;
  if (access.isCheckPending && !isError) throw apiError('PERMISSION_UNCHECKED', route.path);
  return reply;
}

/** Ends a stream when its caller loses permission, and rejects a reply if that has already happened. */
export function whileAllowed(reply: Reply, request: ApiRequest<never>, call: ApiCall): Reply {
  if (reply.kind === 'stream') {
    return {
      ...reply,
      // The scope needs no release, because the request's signal aborts when the request ends.
      run: (sink, { signal }) =>
        reply.run(sink, { signal: new AbortScope({ signals: [signal, request.signal] }).signal }),
    };
  }
  if (request.isEnded && !call.signal.aborted) throw request.signal.reason as Error;
  return reply;
}
