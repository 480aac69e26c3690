import type { IncomingMessage, ServerResponse } from 'node:http';

/** A `node:http` request listener that also works as Express middleware: if no route matches, it calls `next`. */
export type RequestHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  next?: (error?: unknown) => void,
) => void;

/** The name of the agent's middleware, which Express gives to its layer, and tracers to their spans. */
export const HANDLER_NAME = 'steppe';

export const named = (handler: RequestHandler): RequestHandler =>
  Object.defineProperty(handler, 'name', { value: HANDLER_NAME });

export const withoutTrailingSlashes = (path: string): string => path.replace(/(?<!\/)\/+$/, '');

/** The path at which a host application mounts the API, which Express strips from the URL; empty for the root. */
export function mountPath(request: IncomingMessage): string {
  return 'baseUrl' in request && typeof request.baseUrl === 'string' ? request.baseUrl : '';
}
