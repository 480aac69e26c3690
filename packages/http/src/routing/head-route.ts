import type { Reply } from '../reply/reply.js';
import type { AnyHttpRoute } from './route.js';

/** The `HEAD` variant of a `GET` route: the same headers without the body. */
export function headRoute(route: AnyHttpRoute): AnyHttpRoute {
  return { ...route, handle: async (request) => withoutBody(await route.handle(request)) };
}

/**
 * Finite bodies are discarded when the reply is written; a stream may be endless, so it starts with an aborted signal.
 */
function withoutBody(reply: Reply): Reply {
  if (reply.kind !== 'stream') return reply;
  const signal = AbortSignal.abort(new Error('the body is not read'));
  return { ...reply, run: (sink) => reply.run(sink, { signal }) };
}
