import type { IncomingMessage, ServerResponse } from 'node:http';

/**
 * Answers requests of `node:http`. Has the form of Express middleware: with `next`, requests that no route matches are
 * passed on.
 */
export type RequestHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  next?: (error?: unknown) => void,
) => void;

/** The path that a host application serves the API below, which Express removes from the URL; empty for the root. */
export function mountPath(request: IncomingMessage): string {
  return 'baseUrl' in request && typeof request.baseUrl === 'string' ? request.baseUrl : '';
}
