import { chooseProxy, clientTls, openHttpRequest, proxyTls } from '@steppe/runtime/http/internal';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { notSupported } from '../source/full-address.js';

export interface HttpRequest {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  /** Whether TLS verification is skipped. */
  readonly insecure: boolean;
  /** Returns user and password for a URL, as `user:password`. */
  readonly credentials: (url: URL) => string | undefined;
  readonly signal?: AbortSignal;
}

const MAX_REDIRECTS = 10;
/** Headers that are dropped on a redirect to another host. */
const PRIVATE = /^(?:authorization|www-authenticate|cookie2?|x-amz-security-token)$/i;

/** A response with a status other than 200. */
export class BadResponse extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`bad response code: ${status}`);
    this.status = status;
  }
}

/** Sends a GET request and follows redirects. @throws {@link BadResponse} for every status but 200 */
export async function httpGet(request: HttpRequest): Promise<IncomingMessage> {
  let { url } = request;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    const answer = await getOnce(url, request);
    const { statusCode = 0, headers } = answer;
    if (statusCode === 200) return answer;
    answer.destroy();
    if (![301, 302, 303, 307, 308].includes(statusCode) || headers.location === undefined) {
      throw new BadResponse(statusCode);
    }
    url = redirected(headers.location, url);
  }
  throw new Error(`stopped after ${MAX_REDIRECTS} redirects`);
}

function redirected(location: string, from: URL): URL {
  if (!URL.canParse(location, from.href)) throw new Error('the server redirects to an invalid URL');
  const url = new URL(location, from);
  if (url.protocol === 'http:' || url.protocol === 'https:') return url;
  throw notSupported(url.protocol.slice(0, -1));
}

function getOnce(
  url: URL,
  { url: first, headers, insecure, credentials, signal }: HttpRequest,
): Promise<IncomingMessage> {
  // Any header may be a credential, and those of a source with TLS never travel without it.
  const hasLeftTls = first.protocol === 'https:' && url.protocol !== 'https:';
  const sent: OutgoingHttpHeaders = { 'user-agent': 'steppe', accept: '*/*' };
  for (const [name, value] of Object.entries(hasLeftTls ? {} : headers)) {
    if (url.host === first.host || !PRIVATE.test(name)) sent[name.toLowerCase()] = value;
  }
  const ofNode = hasLeftTls ? undefined : credentials(url);
  const known = url.username === '' ? ofNode : userOf(url);
  if (known !== undefined) sent['authorization'] ??= `Basic ${Buffer.from(known).toString('base64')}`;
  const proxy = chooseProxy(url, process.env);
  const isSecure = url.protocol === 'https:';
  const ProxyAgent = isSecure ? HttpsProxyAgent : HttpProxyAgent;
  const agent = proxy && new ProxyAgent(proxy, proxyTls(proxy));
  const tls = isSecure ? clientTls({ verify: !insecure }) : undefined;
  return openHttpRequest({ url, headers: sent, agent, tls, signal });
}

const userOf = ({ username, password }: URL): string =>
  `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
