import type { IncomingMessage } from 'node:http';
import { apiError } from '../errors/api-error.js';

const JSON_TYPE = /^application\/(.+\+)?json\b/i;

/**
 * The body of a request that a body parser of a host application has already read, re-encoded from `request.body`.
 * `undefined` if the body has not been read.
 * @throws BODY_READ_BEFORE if the parser left nothing that can be encoded
 */
export function preParsedBody(request: IncomingMessage): Buffer | undefined {
  if (!request.readableDidRead && !request.readableEnded) return undefined;
  const body: unknown = 'body' in request ? request.body : undefined;
  if (typeof body === 'string' || body instanceof Uint8Array) return Buffer.from(body);
  const isJson = JSON_TYPE.test(request.headers['content-type'] ?? '');
  if (body === undefined || !isJson) throw apiError('BODY_READ_BEFORE');
  return Buffer.from(JSON.stringify(body));
}
