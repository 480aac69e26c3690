import type { ApiRequest, ApiResponse } from '@steppe/api';
import { deadlineSignal } from '../deadline.js';

type Send = (request: ApiRequest) => Promise<ApiResponse>;

/** Routes that only read, although they have a body. */
const QUERIES = /^\/v1\/(search|acl\/explain)\b/;
/** Codes of errors for which the agent first waits five seconds. */
const SLOW_ERRORS: ReadonlySet<string> = new Set(['NO_LEADER', 'LEADER_UNREACHABLE', 'STATE_ENGINE_UNAVAILABLE']);
/** How long such a route is not asked again, milliseconds. */
const REFUSAL_MS = 30_000;

/** Sends requests. While the region has no leader, it reads from the server's own copy of the state. */
export class StaleReads {
  readonly #send: Send;
  readonly #now: () => number;
  #isEnabled = false;
  /** Reads that may be waiting for a leader. */
  readonly #pending = new Set<AbortController>();
  /** When routes failed that need a leader anyway. Their waiting would occupy all connections. */
  readonly #refusedAt = new Map<string, number>();
  #copiedAt: number | undefined;

  constructor(send: Send, now: () => number) {
    this.#send = send;
    this.#now = now;
  }

  /** When the server's copy was last known to be current, Unix milliseconds; `undefined` before the first stale read. */
  get copiedAt(): number | undefined {
    return this.#copiedAt;
  }

  setEnabled(isEnabled: boolean): void {
    if (isEnabled === this.#isEnabled) return;
    this.#isEnabled = isEnabled;
    this.#refusedAt.clear();
    this.#copiedAt = undefined;
    for (const attempt of this.#pending) attempt.abort();
  }

  async send(request: ApiRequest): Promise<ApiResponse> {
    if (request.method !== 'GET' && !QUERIES.test(request.path)) return this.#send(request);
    if (this.#isEnabled) return this.#sendStale(request);
    const attempt = new AbortController();
    this.#pending.add(attempt);
    try {
      const signal = deadlineSignal(Infinity, attempt.signal, request.signal);
      return await this.#send({ ...request, signal });
    } catch (error) {
      if (!attempt.signal.aborted || request.signal?.aborted === true) throw error;
      return this.send(request);
    } finally {
      this.#pending.delete(attempt);
    }
  }

  async #sendStale(request: ApiRequest): Promise<ApiResponse> {
    const [route = '', query] = request.path.split('?');
    if (this.#now() - (this.#refusedAt.get(route) ?? -Infinity) < REFUSAL_MS) return noLeader();
    const parameters = new URLSearchParams(query);
    parameters.set('stale', 'true');
    const response = await this.#send({ ...request, path: `${route}?${parameters.toString()}` });
    if (!this.#isEnabled) return response;
    if (SLOW_ERRORS.has(response.header('x-steppe-error') ?? '')) this.#refusedAt.set(route, this.#now());
    const ageMs = Number(response.header('x-nomad-lastcontact') ?? Number.NaN);
    if (Number.isFinite(ageMs)) this.#copiedAt = this.#now() - ageMs;
    return response;
  }
}

const noLeader = (): ApiResponse => ({
  status: 500,
  header: (name) => (name === 'x-steppe-error' ? 'NO_LEADER' : null),
  body: (async function* () {
    yield new TextEncoder().encode('No cluster leader');
  })(),
});
