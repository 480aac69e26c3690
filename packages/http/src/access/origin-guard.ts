import { isLocalPeer } from '@steppe/runtime/internal';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import type { StatusError } from '../errors/error-table.js';
import { apiError } from '../errors/api-error.js';
import { isExpressApp } from '../hosting/express-layers.js';
import { isRead } from '../pipeline/blocking-query.js';
import type { ReplyHeaders } from '../reply/reply.js';
import type { ApiCall } from '../request/api-call.js';
import type { AnyHttpRoute } from '../routing/route.js';

export interface OriginGuardOptions {
  /** Without ACLs any string is accepted as a token, so tokens prove nothing. */
  readonly aclEnabled: boolean;
  /**
   * The headers of `http_api_response_headers`, which every reply of a route gets. The CORS headers among them name the
   * origins that the operator trusts.
   */
  readonly responseHeaders: ReplyHeaders;
  /** Whether only this machine may use the API, because nothing authenticates callers. Default false. */
  readonly isLocalOnly?: boolean;
  /** Whether the agent demands client certificates at the moment. Their holders count as authenticated. */
  readonly verifiesClients?: () => boolean;
}

export interface BrowserRequest extends Pick<IncomingMessage, 'method' | 'headers'> {
  /** The Express app that has passed the request on, if any. */
  readonly app?: unknown;
  readonly socket: {
    readonly remoteAddress?: string | undefined;
    readonly localAddress?: string | undefined;
    readonly localPort?: number | undefined;
    readonly encrypted?: boolean;
    readonly authorized?: boolean;
    readonly destroyed?: boolean;
  };
}

type GuardedRoute = Pick<AnyHttpRoute, 'path' | 'acl' | 'mutates' | 'confidential'>;

/** Names that nobody can register in the public DNS: single labels, and those below reserved domains. */
const PRIVATE_NAME = /^[^.]+\.?$|\.(localhost|localdomain|local|internal|home\.arpa|consul)\.?$/;
const LOOPBACK = /^(::ffff:)?127\.|^::1$/;
/**
 * The routes that stay open to other hosts, because load balancers, Consul, Vault and other agents need them. They hold
 * no data, or demand a credential of their own.
 */
const FOR_ALL_HOSTS: ReadonlySet<string> = new Set([
  '/v1/agent/health',
  '/v1/status/leader',
  '/v1/status/peers',
  '/v1/join/ca',
  '/v1/join/enroll',
  '/v1/join/renew',
  '/v1/join/status/:id',
  '/v1/steppe/admission',
  '/.well-known/jwks.json',
  '/.well-known/openid-configuration',
]);

/**
 * Keeps other hosts away from an API without authentication, and protects against cross-site request forgery and DNS
 * rebinding. Without a token, a page of another origin can neither change anything nor read confidential data.
 */
export class OriginGuard {
  readonly #options: OriginGuardOptions;
  readonly #allowedOrigin: string;
  readonly #allowedMethods: readonly string[];

  constructor(options: OriginGuardOptions) {
    const { responseHeaders } = options;
    const configured = new Map(Object.entries(responseHeaders).map(([name, value]) => [name.toLowerCase(), value]));
    this.#options = options;
    this.#allowedOrigin = configured.get('access-control-allow-origin')?.trim() ?? '';
    this.#allowedMethods = configured.get('access-control-allow-methods')?.match(/[^\s,]+/g) ?? [];
  }

  /** The error to reject a request with; `undefined` if it may proceed. */
  check(request: BrowserRequest, route: GuardedRoute, call: Pick<ApiCall, 'token'>): StatusError | undefined {
    const { headers, method } = request;
    if (this.#isUntrustedHost(request) && !FOR_ALL_HOSTS.has(route.path)) return apiError('OTHER_HOST_REFUSED');
    if (!isFromBrowser(headers) || (this.#options.aclEnabled && call.token !== undefined)) return undefined;
    const reads = isRead(route, method);
    const isPublic = reads && route.confidential !== true;
    if (!(isPublic && route.acl === undefined) && this.#isDnsRebinding(request)) return apiError('HOST_REFUSED');
    if (isPublic || isSameOrigin(request, route) || this.#isTrusted(request, reads)) return undefined;
    return apiError('ORIGIN_REFUSED');
  }

  #isUntrustedHost({ socket }: BrowserRequest): boolean {
    const { isLocalOnly = false, verifiesClients } = this.#options;
    if (!isLocalOnly || isLocalPeer(socket)) return false;
    // A TCP socket loses its addresses when it closes.
    const isUnixSocket = (socket.remoteAddress ?? socket.localAddress) === undefined && socket.destroyed !== true;
    return !isUnixSocket && !(socket.authorized === true && verifiesClients?.() === true);
  }

  /** A named origin may do everything. `*` allows reads, and the methods in `Access-Control-Allow-Methods`. */
  #isTrusted({ headers, method = '' }: BrowserRequest, reads: boolean): boolean {
    if (this.#allowedOrigin !== '*') return headers.origin === this.#allowedOrigin && headers.origin !== '';
    return reads || (method !== 'GET' && this.#allowedMethods.some((each) => each === '*' || each === method));
  }

  /**
   * Detects DNS rebinding: a public host name that connects directly to a port that only this machine may use. A proxy has a port of its own,
   * and TLS would fail for a foreign name.
   */
  #isDnsRebinding({ headers, socket }: BrowserRequest): boolean {
    const isPrivatePort = this.#options.isLocalOnly === true || LOOPBACK.test(socket.localAddress ?? '');
    if (socket.encrypted === true || !isPrivatePort) return false;
    const url = urlOf(`http://${headers.host ?? ''}`);
    if (url === undefined || Number(url.port || 80) !== socket.localPort) return false;
    const { hostname, origin } = url;
    const isAddress = hostname.startsWith('[') || isIP(hostname) !== 0;
    return !isAddress && !PRIVATE_NAME.test(hostname) && origin !== this.#allowedOrigin;
  }
}

/**
 * Whether middleware has added any token that the request has, as a login does for a cookie, which browsers also send for foreign pages. A page that has
 * sent a bearer token of the host, or whose origin the host allows, is not foreign.
 */
export function hasAmbientToken({ headers, rawHeaders }: IncomingMessage, response: ServerResponse): boolean {
  // Adapters that make up their requests have no raw headers.
  if (!isFromBrowser(headers) || rawHeaders.length === 0) return false;
  // No page can set this header, and browsers send it only over HTTPS and to localhost, so never to a rebound name.
  if (isOwnSite(headers['sec-fetch-site'])) return false;
  if (headers.origin !== undefined && response.getHeader('access-control-allow-origin') === headers.origin)
    return false;
  return !rawHeaders.some(
    (name, at) => at % 2 === 0 && /^(?:x-nomad-token:|authorization:bearer )/i.test(`${name}:${rawHeaders[at + 1]}`),
  );
}

/** Reads `Sec-Fetch-Site`, whose value `none` means that the user has typed the address. */
const isOwnSite = (site: string | undefined): boolean => site === 'same-origin' || site === 'none';

/**
 * The host and port that the browser has asked for, according to a proxy that the app's `trust proxy` covers. It is no
 * evidence against DNS rebinding, because a rebound page connects from loopback and can send these headers itself.
 */
export function proxiedHost({ app, headers, socket }: BrowserRequest): string | undefined {
  const host = firstOf(headers['x-forwarded-host']);
  if (host === undefined || !isExpressApp(app)) return undefined;
  const trusts = app.get('trust proxy fn') as (address: string | undefined, hop: number) => boolean;
  if (!trusts(socket.remoteAddress, 0)) return undefined;
  const port = firstOf(headers['x-forwarded-port']);
  return port === undefined || /:\d+$/.test(host) ? host : `${host}:${port}`;
}

const firstOf = (list: string | string[] | undefined): string | undefined => list?.toString().split(',', 1)[0]?.trim();

const isFromBrowser = (headers: IncomingHttpHeaders): boolean =>
  headers.origin !== undefined ||
  headers['sec-fetch-site'] !== undefined ||
  headers['user-agent']?.startsWith('Mozilla/') === true;

function isSameOrigin(request: BrowserRequest, { mutates }: GuardedRoute): boolean {
  const { headers, method } = request;
  const site = headers['sec-fetch-site'];
  if (site !== undefined) return isOwnSite(site);
  // Browsers send `Sec-Fetch-Site` only over HTTPS and to localhost.
  const { origin, host, referer } = headers;
  const proxied = proxiedHost(request);
  const isGet = method === 'GET' || method === 'HEAD';
  // A GET without an origin may come from an `<img>` of any page, which cannot read the reply but still triggers the
  // side effect.
  if (origin === undefined) return !isGet || mutates !== true || hasHost(referer, host) || hasHost(referer, proxied);
  if (hasHost(origin, host)) return true;
  // A proxy may have replaced `Host`. Other origins cannot add these headers, because preflights succeed only for GET.
  const forwardedHost = firstOf(headers['x-forwarded-host']);
  return (
    !isGet && (headers['x-requested-with'] !== undefined || hasHost(origin, forwardedHost) || hasHost(origin, proxied))
  );
}

const urlOf = (text: string): URL | undefined => (URL.canParse(text) ? new URL(text) : undefined);

/** Whether a URL has this host and port. A proxy may spell out the default port, which URLs omit. */
export function hasHost(url: string | undefined, host: string | undefined): boolean {
  const parsed = url === undefined ? undefined : urlOf(url);
  if (parsed === undefined || host === undefined) return false;
  const port = parsed.port || (parsed.protocol === 'https:' ? 443 : 80);
  return [parsed.host, `${parsed.hostname}:${port}`].includes(host.trim().toLowerCase());
}
