import { proxyAgent } from '@steppe/agent-core/internal';
import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { clientTls, openHttpRequest, readBody } from '@steppe/runtime/http/internal';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { IncomingHttpHeaders } from 'node:http';

/** For the whole exchange, so that a trickling body ends too. */
const TIMEOUT_MS = 10_000;
const MAX_BYTES = 1_048_576;
const MAX_REDIRECTS = 3;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** How an identity provider is reached. */
export interface ProviderLink {
  /** The only CAs to trust, in PEM format; the system's if there are none. */
  readonly cas: readonly string[];
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

interface ProviderRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

interface ProviderReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Sends a request with credentials, which therefore follows no redirect. */
export function sendToProvider(url: URL, request: ProviderRequest, link: ProviderLink): Promise<ProviderReply> {
  return runWithDeadline(url, link, async (timed) => {
    const reply = await exchange(url, request, timed);
    if (REDIRECTS.has(reply.status)) throw new Error('the provider redirects a request with credentials');
    return reply;
  });
}

/** Fetches a public JSON document. Errors name its URL, also those of `decode`. */
export function fetchDocument<T>(url: URL, link: ProviderLink, decode: (document: object) => T): Promise<T> {
  return runWithDeadline(url, link, async (timed) => {
    let next = url;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      const request = { method: 'GET', headers: { accept: 'application/json, */*' } };
      const { status, headers, body } = await exchange(next, request, timed);
      if (status === 200) return decode(parseDocument(body));
      if (!REDIRECTS.has(status)) throw new Error(`the response has the status ${status}`);
      next = linkedUrl('the redirect', headers.location, next);
    }
    throw new Error(`more than ${MAX_REDIRECTS} redirects`);
  });
}

/** Parses the URL in a setting of an auth method. */
export function configuredUrl(setting: string, text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'https:' || url?.protocol === 'http:') return url;
  throw new Error(`${setting} is not an HTTP or HTTPS URL`);
}

/** Parses a URL that a provider has sent, which must not leave TLS. */
export function linkedUrl(name: string, value: unknown, from: URL): URL {
  const url = typeof value === 'string' && URL.canParse(value, from.href) ? new URL(value, from) : undefined;
  if (url !== undefined && (url.protocol === 'https:' || url.protocol === from.protocol)) return url;
  throw new Error(`${name} has no ${from.protocol === 'https:' ? 'HTTPS' : 'HTTP or HTTPS'} URL`);
}

async function runWithDeadline<T>(url: URL, link: ProviderLink, work: (link: ProviderLink) => Promise<T>): Promise<T> {
  const reason = (): Error => new Error(`no complete response within ${TIMEOUT_MS / 1_000} s`);
  const deadline = { clock: link.clock, timeoutMs: TIMEOUT_MS, signals: [link.signal], reason };
  try {
    return await raceDeadline(deadline, (signal) => work({ ...link, signal }));
  } catch (error) {
    const problem = link.signal.aborted ? 'the request was cancelled' : errorMessage(error);
    // The user and query of a URL may be secret.
    throw new Error(`${url.origin}${url.pathname}: ${problem}`, { cause: error });
  }
}

async function exchange(
  url: URL,
  { method, headers, body }: ProviderRequest,
  { cas, signal }: ProviderLink,
): Promise<ProviderReply> {
  const transport =
    url.protocol === 'https:'
      ? { tls: clientTls({ ca: cas.length === 0 ? undefined : cas }), agent: proxyAgent(url, signal) ?? false }
      : { agent: false };
  const response = await openHttpRequest({
    url,
    method,
    headers: { ...headers, 'user-agent': 'steppe' },
    body,
    signal,
    ...transport,
  });
  return { status: response.statusCode ?? 0, headers: response.headers, body: await readBody(response, MAX_BYTES) };
}

function parseDocument(body: Buffer): object {
  const document = tryDecodeJson(JSON_OBJECT, new TextDecoder().decode(body));
  if (document === undefined) throw new Error('the response is not a JSON object');
  return document;
}
