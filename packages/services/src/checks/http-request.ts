import { validateHeaderName, validateHeaderValue } from 'node:http';

/** One request of an HTTP check. */
export interface HttpRequest {
  readonly url: URL;
  readonly method: string;
  /** A name may occur several times. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: string;
}

/** Derived from the body. */
const FRAMING = /^(?:content-length|transfer-encoding)$/i;
const CREDENTIALS = /^(?:(?:proxy-)?authorization|(?:www|proxy)-authenticate|cookie2?)$/i;

export const headerOf = ({ headers }: HttpRequest, name: string): string | undefined =>
  headers.find(([key]) => key.toLowerCase() === name.toLowerCase())?.[1];

/** The text to send. @throws an `Error` if the method or a header has characters that HTTP forbids there */
export function requestText(request: HttpRequest): string {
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
export function redirected(request: HttpRequest, status: number, location: string): HttpRequest {
  const { url: from, method, headers } = request;
  const url = URL.canParse(location, from.href) ? new URL(location, from) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') {
    throw new Error(`cannot follow the redirect to ${JSON.stringify(location.slice(0, 200))}`);
  }
  const isSameDomain = `.${url.hostname}`.endsWith(`.${from.hostname}`);
  const isKept = (name: string): boolean =>
    name.toLowerCase() === 'host' ? url.host === from.host : isSameDomain || !CREDENTIALS.test(name);
  return {
    ...request,
    url,
    headers: headers.filter(([name]) => isKept(name)),
    ...(status < 307 && { method: method === 'HEAD' ? method : 'GET', body: '' }),
  };
}
