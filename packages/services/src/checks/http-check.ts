import { validateHeaderName, validateHeaderValue } from 'node:http';
import { INGRESS_JOB, type ServiceCheck } from '@steppe/domain/internal';
import { onAbort, sharedLookup } from '@steppe/runtime/internal';
import { clientTls, withTrustProblems } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { connect, isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect as connectTls } from 'node:tls';
import { failed, succeeded, type CheckOutcome, type CheckTarget } from './check-outcome.js';
import { HttpReplyReader, type HttpReply } from './http-reply.js';

const MAX_REDIRECTS = 10;

/** One request of an HTTP check. */
interface HttpRequest {
  readonly url: URL;
  readonly method: string;
  /** A name may occur several times. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: string;
}

/** Derived from the body. */
const FRAMING = /^(?:content-length|transfer-encoding)$/i;
const CREDENTIALS = /^(?:(?:proxy-)?authorization|(?:www|proxy)-authenticate|cookie2?)$/i;

/** Sends the request of a check. Every final status below 400 is a success. */
export async function runHttpCheck(check: ServiceCheck, { host, port, signal }: CheckTarget): Promise<CheckOutcome> {
  const protocol = check.protocol || 'http';
  const path = check.path.startsWith('/') ? check.path : `/${check.path}`;
  try {
    let request: HttpRequest = {
      url: new URL(`${protocol}://${joinHostPort(host, port)}${path}`),
      method: check.method.toUpperCase() || 'GET',
      headers: Object.entries(check.header).flatMap(([name, values]) => values.map((value) => [name, value] as const)),
      body: check.body,
    };
    for (let hops = 0; hops <= MAX_REDIRECTS; hops += 1) {
      const { status, location, output } = await exchange(request, check, signal);
      if (status === 200) return succeeded('nomad: http ok', status);
      if (location === undefined) return status < 400 ? succeeded(output, status) : failed(output, status);
      const next = redirected(request, status, location);
      if (next.url.origin === request.url.origin || headerOf(request, 'x-forwarded-server') !== INGRESS_JOB.id)
        request = next;
      // The check of an app poses as the ingress. It must stay at its instance, because the domain answers only once it passes.
      else if (next.url.host !== headerOf(request, 'host')) return succeeded(output, status);
      else request = redirected(request, status, `${request.url.origin}${next.url.pathname}${next.url.search}`);
    }
    return failed(`nomad: stopped after ${MAX_REDIRECTS} redirects`);
  } catch (error) {
    return failed(
      `nomad: ${signal.aborted ? `connection to ${joinHostPort(host, port)} timed out` : errorMessage(error)}`,
    );
  }
}

async function exchange(request: HttpRequest, check: ServiceCheck, signal: AbortSignal): Promise<HttpReply> {
  signal.throwIfAborted();
  const text = requestText(request);
  const reader = new HttpReplyReader(request.method);
  const socket = open(request, check);
  const unsubscribe = onAbort(signal, () => socket.destroy(new Error('the response timed out')));
  try {
    return await new Promise<HttpReply>((resolve, reject) => {
      const read = (next: () => HttpReply | undefined): void => {
        try {
          const reply = next();
          if (reply !== undefined) resolve(reply);
        } catch (error) {
          reject(error);
        }
      };
      socket.on('data', (bytes: Buffer) => read(() => reader.push(bytes)));
      socket.on('end', () => read(() => reader.end()));
      socket.on('error', (error) => read(() => reader.end(withTrustProblems(error))));
      // Not `end`: some servers take a half-closed connection as a cancelled request.
      socket.write(text);
    });
  } finally {
    unsubscribe();
    socket.destroy();
  }
}

function open(request: HttpRequest, { tlsServerName, tlsSkipVerify }: ServiceCheck): Socket {
  const { hostname, port, protocol } = request.url;
  const host = bareHost(hostname);
  if (protocol === 'http:') return connect({ host, port: Number(port || 80), lookup: sharedLookup });
  // Without `tls_server_name`, the certificate may be for the `Host` header or for the address.
  const name = tlsServerName || bareHost(headerOf(request, 'host') ?? hostname);
  return connectTls({
    host,
    port: Number(port || 443),
    lookup: sharedLookup,
    ...clientTls({ verify: !tlsSkipVerify }),
    ...(isIP(name) === 0 && { servername: name }),
    checkServerIdentity: (_, certificate) => {
      const error = checkServerIdentity(name, certificate);
      return tlsServerName === '' && checkServerIdentity(host, certificate) === undefined ? undefined : error;
    },
  });
}

/** Without port and brackets. */
const bareHost = (authority: string): string => authority.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');

const headerOf = ({ headers }: HttpRequest, name: string): string | undefined =>
  headers.find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1];

/** The text to send. @throws an `Error` if the method or a header has characters that HTTP forbids there */
function requestText(request: HttpRequest): string {
  const { url, method, headers, body } = request;
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(method)) throw new Error(`invalid method ${JSON.stringify(method)}`);
  const user = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
  const defaults = Object.entries({
    Host: url.host,
    'User-Agent': 'Steppe',
    // A connection that stayed open would mask failures to connect.
    Connection: 'close',
    ...(user !== ':' && { Authorization: `Basic ${Buffer.from(user).toString('base64')}` }),
  }).filter(([name]) => headerOf(request, name) === undefined);
  const lines = [...defaults, ...headers.filter(([name]) => !FRAMING.test(name))].map(([name, value]) => {
    validateHeaderName(name);
    validateHeaderValue(name, Buffer.from(value).toString('latin1'));
    return `${name}: ${value}`;
  });
  if (body !== '' || ['POST', 'PUT', 'PATCH'].includes(method))
    lines.push(`Content-Length: ${Buffer.byteLength(body)}`);
  return [`${method} ${url.pathname}${url.search} HTTP/1.1`, ...lines, '', body].join('\r\n');
}

/** The request that follows a redirect, by the rules of Go's client. @throws an `Error` for an unusable location */
function redirected(request: HttpRequest, status: number, location: string): HttpRequest {
  const { url: from, method, headers } = request;
  const url = URL.canParse(location, from.href) ? new URL(location, from) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') {
    throw new Error(`cannot follow the redirect to ${JSON.stringify(location.slice(0, 200))}`);
  }
  const isSameDomain = `.${url.hostname}`.endsWith(`.${from.hostname}`);
  // Differs from Nomad, which also sends credentials after a redirect from HTTPS to HTTP.
  const isSafe = isSameDomain && [from.protocol, 'https:'].includes(url.protocol);
  const isKept = (name: string): boolean =>
    name.toLowerCase() === 'host' ? url.host === from.host : isSafe || !CREDENTIALS.test(name);
  return {
    ...request,
    url,
    headers: headers.filter(([name]) => isKept(name)),
    ...(status < 307 && { method: method === 'HEAD' ? method : 'GET', body: '' }),
  };
}
