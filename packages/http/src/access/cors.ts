import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { ReplyHeaders } from '../reply/reply.js';

/** Methods allowed for pages of other origins; Nomad allows the same on these routes. */
const METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD']);

/**
 * Nomad always returns `*`. Browsers then send no cookies or client certificates, although the reply allows
 * credentials. A token in a header does not count as a credential here, and is sent.
 */
const ALLOWED: ReplyHeaders = { 'Access-Control-Allow-Origin': '*', 'Access-Control-Allow-Credentials': 'true' };

/** Far above what browsers send; longer lists are not echoed. */
const MAX_NAMES_LENGTH = 4_096;
/** Comma-separated header names. Any other value is not echoed. */
const HEADER_NAMES = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+( *, *[!#$%&'*+.^_`|~0-9A-Za-z-]+)*$/;

type CorsRequest = Pick<IncomingMessage, 'method' | 'headers'>;

/** Whether a request is a CORS preflight. */
export function isPreflight({ method, headers }: CorsRequest): boolean {
  return method === 'OPTIONS' && headers['access-control-request-method'] !== undefined;
}

/** CORS headers for the replies of routes with `cors`, including preflights. */
export function corsHeaders(request: CorsRequest): ReplyHeaders {
  const { method = '', headers } = request;
  if (isPreflight(request)) return { Vary: PREFLIGHT_VARY, ...preflightHeaders(headers) };
  const isAllowed = headers.origin !== undefined && METHODS.has(method);
  return { Vary: 'Accept-Encoding, Origin', ...(isAllowed ? ALLOWED : {}) };
}

const PREFLIGHT_VARY = 'Accept-Encoding, Origin, Access-Control-Request-Method, Access-Control-Request-Headers';

/** Returns no headers if the request is not allowed, which browsers treat as a denial. */
function preflightHeaders(headers: IncomingHttpHeaders): ReplyHeaders {
  const method = headers['access-control-request-method'] ?? '';
  const names = headers['access-control-request-headers'] ?? '';
  if (headers.origin === undefined || !METHODS.has(method)) return {};
  if (names !== '' && (names.length > MAX_NAMES_LENGTH || !HEADER_NAMES.test(names))) return {};
  return {
    ...ALLOWED,
    'Access-Control-Allow-Methods': method,
    ...(names === '' ? {} : { 'Access-Control-Allow-Headers': names }),
  };
}
