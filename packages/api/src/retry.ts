import { ConnectionFailed, UnexpectedResponse } from './errors.js';
import { pause } from './pause.js';
import type { ApiRequest } from './transport.js';

const MIN_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 4_000;
/** Statuses of transient failures of gateways and overloaded agents. */
const TRANSIENT: ReadonlySet<number> = new Set([502, 503, 504]);
const TOO_MANY = 429;
/** Error codes of TLS and certificates, which are permanent. */
const PERMANENT = /^(EPROTO|ERR_(TLS|SSL|OSSL)_|CERT_|DEPTH_ZERO_|SELF_SIGNED_|UNABLE_TO_)/;
/** The request was not handled, because the servers are electing a leader or starting. */
const NO_LEADER = 'No cluster leader';

/**
 * Retries a request after a transient failure, if that is safe. Uses exponential backoff with jitter.
 * @param retries - maximum number of retries
 */
export async function withRetries<T>(request: ApiRequest, retries: number, attempt: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures += 1) {
    try {
      return await attempt();
    } catch (error) {
      if (failures >= retries || request.signal?.aborted === true || !canRetry(request, error)) throw error;
      const longest = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS * 2 ** failures);
      await pause(longest * (0.5 + Math.random() / 2), request.signal);
    }
  }
}

function canRetry({ method, body }: ApiRequest, error: unknown): boolean {
  // A stream can only be read once.
  if (body !== undefined && typeof body === 'object' && !(body instanceof Uint8Array)) return false;
  const isRead = method === 'GET' || method === 'HEAD';
  if (error instanceof ConnectionFailed) return (isRead || error.isUnsent) && !PERMANENT.test(codeOf(error));
  if (!(error instanceof UnexpectedResponse)) return false;
  // Agents also use this status for a JSON report of unhealthy servers.
  const isBusy = error.status === TOO_MANY && !error.body.startsWith('{');
  const wasIgnored = isBusy || (error.status === 500 && error.body.startsWith(NO_LEADER));
  return wasIgnored || (isRead && TRANSIENT.has(error.status));
}

/** Node's error code, which `fetch` wraps in another error. */
function codeOf(error: Error): string {
  const { code, cause } = (error.cause ?? {}) as {
    readonly code?: unknown;
    readonly cause?: { readonly code?: string };
  };
  return typeof code === 'string' ? code : (cause?.code ?? '');
}
