import type { ResolvedCaller } from '@steppe/acl';
import type { Clock } from '@steppe/runtime';
import { readBody } from '@steppe/runtime/http/internal';
import { reclaimBuffers } from '@steppe/runtime/internal';
import type { Secret } from '@steppe/values';
import { apiError } from '../errors/api-error.js';
import type { ApiCall, CallerConnection, ForwardedHeader, ReceivedCall } from './api-call.js';
import { authenticatedLabel, type BodyBudget } from './body-budget.js';
import { SMALL_BODY, type BodyLimits } from './body.js';

const MAX_PATH_LENGTH = 16 * 1_024;
const MAX_QUERY_LENGTH = 64 * 1_024;
/** Differs from Nomad, which has no limit. */
const DEFAULT_BODY: BodyLimits = { maxBytes: 1_024 * 1_024 };
/** The part of a streamed body that counts as held, because a forwarding agent keeps that much for another attempt. */
const HELD_STREAM_BYTES = 1_024 * 1_024;
/** A sender may fall this far behind the minimum rate. Only time in which the agent waits for the sender counts. */
const MAX_LAG_MS = 60_000;
const MIN_KIB_PER_SECOND = 4;

export interface BoundedCallDeps {
  readonly budget: BodyBudget;
  readonly clock: Clock;
}

/**
 * Applies the limits on size, time and memory to a request of any transport. Its body can be read completely any number
 * of times, or once in chunks.
 */
export class BoundedCall implements ApiCall {
  readonly method: string;
  readonly url: string;
  readonly hops: number;
  readonly forwardedFor: string | undefined;
  readonly forwardedBy: string | undefined;
  readonly #received: ReceivedCall;
  readonly #deps: BoundedCallDeps;
  readonly #isInteractive: boolean;
  #caller: ResolvedCaller | undefined;
  #whole: Promise<Buffer> | undefined;
  #beforeUse: (() => Promise<void> | undefined) | undefined;
  #usable: Promise<Buffer> | undefined;
  #reserved = 0;
  #isReleased = false;

  /** @param isInteractive - whether the body is the input of a session, which may pause for any time */
  constructor(received: ReceivedCall, isInteractive: boolean, deps: BoundedCallDeps) {
    this.method = received.method;
    this.url = received.url;
    this.hops = received.hops;
    this.forwardedFor = received.forwardedFor;
    this.forwardedBy = received.forwardedBy;
    this.#received = received;
    this.#isInteractive = isInteractive;
    this.#deps = deps;
  }

  get id(): string {
    return this.#received.id;
  }

  get token(): Secret | undefined {
    return this.#received.token;
  }

  get heldBack(): number | undefined {
    return this.#received.heldBack;
  }

  get connection(): CallerConnection | undefined {
    return this.#received.connection;
  }

  get signal(): AbortSignal {
    return this.#received.signal;
  }

  header(name: ForwardedHeader): string {
    return this.#received.header(name);
  }

  /** @throws URL_TOO_LONG */
  checkUrl(): void {
    const { url } = this;
    if (url.length <= MAX_PATH_LENGTH) return;
    const mark = url.indexOf('?');
    if (mark === -1 || mark > MAX_PATH_LENGTH) throw apiError('URL_TOO_LONG', 'path', MAX_PATH_LENGTH);
    if (url.length - mark - 1 > MAX_QUERY_LENGTH) throw apiError('URL_TOO_LONG', 'query', MAX_QUERY_LENGTH);
  }

  /** Selects the budget for the body, before it is read. */
  chargeTo(caller: ResolvedCaller | undefined): void {
    this.#caller = caller;
  }

  /** Calls `wait` when the body is next asked for and has arrived, and holds the body back until it resolves. */
  delayBody(wait: () => Promise<void> | undefined): void {
    this.#beforeUse = wait;
  }

  body({ maxBytes }: BodyLimits = DEFAULT_BODY): Promise<Buffer> {
    this.#whole ??= this.#isInteractive
      ? Promise.resolve(Buffer.alloc(0))
      : readBody(this.#read(maxBytes, maxBytes), maxBytes);
    const wait = this.#beforeUse;
    if (wait === undefined) return this.#whole;
    return (this.#usable ??= holdBack(this.#whole, wait));
  }

  bodyStream({ maxBytes }: BodyLimits): AsyncIterable<Uint8Array> {
    if (this.#isInteractive) return this.#read(maxBytes, 0);
    return this.#whole === undefined ? this.#read(maxBytes, HELD_STREAM_BYTES) : replay(this.#whole, maxBytes);
  }

  /** Returns the body's memory to the budget, once the handler has finished. */
  release(): void {
    if (this.#reserved > 0) this.#deps.budget.release(authenticatedLabel(this.#caller), this.#reserved);
    this.#reserved = 0;
    this.#isReleased = true;
  }

  async *#read(maxBytes: number, maxHeldBytes: number): AsyncGenerator<Uint8Array> {
    if ((this.#received.declaredBytes ?? 0) > maxBytes) throw apiError('BODY_TOO_LARGE', maxBytes);
    const { clock } = this.#deps;
    const chunks = this.#received.chunks()[Symbol.asyncIterator]();
    let size = 0;
    let lagMs = 0;
    try {
      for (;;) {
        const askedAtMs = clock.monotonic();
        const next = await (this.#isInteractive ? chunks.next() : this.#readWithin(MAX_LAG_MS - lagMs, chunks.next()));
        if (next.done === true) return;
        const earnedMs = (next.value.length / 1_024 / MIN_KIB_PER_SECOND) * 1_000;
        lagMs = Math.max(0, lagMs + clock.monotonic() - askedAtMs - earnedMs);
        size += next.value.length;
        if (size > maxBytes) throw apiError('BODY_TOO_LARGE', maxBytes);
        this.#reserve(Math.min(size, maxHeldBytes));
        if (size > maxHeldBytes) reclaimBuffers(next.value.length);
        yield next.value;
      }
    } finally {
      // The source is not awaited, because after a timeout it still waits for the sender.
      chunks.return?.().catch(() => undefined);
    }
  }

  /** A plain timer, because `raceDeadline` would create an abort signal for every chunk. */
  #readWithin<T>(timeoutMs: number, read: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const expire = (): void => reject(apiError('BODY_TOO_SLOW', MAX_LAG_MS / 1_000, MIN_KIB_PER_SECOND));
      const timer = this.#deps.clock.setTimer(Math.max(0, timeoutMs), expire);
      void read.then(resolve, reject).then(() => timer.cancel());
    });
  }

  /** Small bodies cost no more than their connection, and are exempt so that a full budget blocks no login or join. */
  #reserve(heldBytes: number): void {
    if (heldBytes <= Math.max(SMALL_BODY.maxBytes, this.#reserved) || this.#isReleased) return;
    this.#deps.budget.reserve(authenticatedLabel(this.#caller), heldBytes - this.#reserved);
    this.#reserved = heldBytes;
  }
}

async function holdBack(whole: Promise<Buffer>, wait: () => Promise<void> | undefined): Promise<Buffer> {
  const body = await whole;
  return wait()?.then(() => body) ?? body;
}

async function* replay(whole: Promise<Buffer>, maxBytes: number): AsyncGenerator<Uint8Array> {
  const body = await whole;
  if (body.length > maxBytes) throw apiError('BODY_TOO_LARGE', maxBytes);
  yield body;
}
