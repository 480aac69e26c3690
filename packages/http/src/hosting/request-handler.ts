import type { IncomingMessage, ServerResponse } from 'node:http';

/** A `node:http` request listener that also works as Express middleware: if no route matches, it calls `next`. */
export type RequestHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  next?: (error?: unknown) => void,
) => void;

/** The path at which a host application mounts the API, which Express strips from the URL; empty for the root. */
export function mountPath(request: IncomingMessage): string {
  return 'baseUrl' in request && typeof request.baseUrl === 'string' ? request.baseUrl : '';
}
