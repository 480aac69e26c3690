import { apiError } from '../errors/api-error.js';
import type { ApiRequest } from '../request/api-request.js';

export interface StreamSlotsOptions {
  /** Maximum number of open streams per token. */
  readonly maxPerToken: number;
  /** Maximum number of open streams in total. */
  readonly maxTotal: number;
}

/** Limits the number of open streams of one kind, per token and in total. */
export class StreamSlots {
  readonly #kind: 'log' | 'event';
  readonly #options: StreamSlotsOptions;
  readonly #byToken = new Map<string, number>();
  #total = 0;

  constructor(kind: 'log' | 'event', options: StreamSlotsOptions) {
    this.#kind = kind;
    this.#options = options;
  }

  get total(): number {
    return this.#total;
  }

  /**
   * Takes a slot until the request ends or the returned function is called; a stream may end before its reader
   * disconnects.
   * @throws STREAMS_FULL
   */
  async take(request: Pick<ApiRequest, 'caller' | 'signal'>): Promise<() => void> {
    const { signal } = request;
    const { accessorId, nodeId } = await request.caller();
    const { maxPerToken, maxTotal } = this.#options;
    const token = accessorId === '' ? `node ${nodeId}` : accessorId;
    const own = this.#byToken.get(token) ?? 0;
    const full = (who: string, max: number) =>
      apiError('STREAMS_FULL', `${who} has reached its limit of ${max} open ${this.#kind} streams`);
    if (this.#total >= maxTotal) throw full('the agent', maxTotal);
    // Without ACLs, all callers share one identity.
    if (own >= maxPerToken && token !== 'acls-disabled') throw full('this token', maxPerToken);
    if (signal.aborted) return () => undefined;
    this.#total += 1;
    this.#byToken.set(token, own + 1);
    let isTaken = true;
    const release = (): void => {
      if (isTaken) this.#release(token);
      isTaken = false;
      signal.removeEventListener('abort', release);
    };
    signal.addEventListener('abort', release);
    return release;
  }

  #release(token: string): void {
    this.#total -= 1;
    const rest = (this.#byToken.get(token) ?? 0) - 1;
    if (rest > 0) this.#byToken.set(token, rest);
    else this.#byToken.delete(token);
  }
}
