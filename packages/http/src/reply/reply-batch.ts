import { AsyncResource } from 'node:async_hooks';
import type { ServerResponse } from 'node:http';

/** A batch takes requests for this long, so that slow ones delay few others. */
const MAX_AGE_MS = 2;

interface HeldReply {
  readonly res: ServerResponse;
  readonly body: string | Uint8Array;
  /** The async context of its request, which listeners of the response may read. */
  readonly scope: AsyncResource;
}

/**
 * Sends the replies to requests that arrived together one right after another, at the end of the event loop's turn.
 * Alternating between handlers and writes takes up to twice the CPU time. The first reply is sent at once, so a lone
 * request never waits.
 */
export class ReplyBatch {
  readonly #openedMs: number;
  readonly #held: HeldReply[] = [];
  #state: 'empty' | 'holding' | 'sent' = 'empty';

  constructor(nowMs: number) {
    this.#openedMs = nowMs;
    setImmediate(() => this.#flush());
  }

  /** @returns the batch for a request that arrives now: this one, or its successor */
  join(nowMs: number): ReplyBatch {
    if (nowMs - this.#openedMs > MAX_AGE_MS) this.#flush();
    return this.#state === 'sent' ? new ReplyBatch(nowMs) : this;
  }

  end(res: ServerResponse, body: string | Uint8Array): void {
    if (this.#state === 'holding') return void this.#held.push({ res, body, scope: new AsyncResource('HeldReply') });
    if (this.#state === 'empty') {
      this.#state = 'holding';
      // TLS completes writes just before the immediates run. Later ones would still be open when the next requests of
      // their connections arrive, which would then count as pipelined.
      if ('encrypted' in res.req.socket) res.on('finish', () => this.#flush());
    }
    res.end(body);
  }

  #flush(): void {
    this.#state = 'sent';
    for (const { res, body, scope } of this.#held.splice(0)) {
      try {
        scope.runInAsyncScope(() => res.end(body));
      } catch {
        // Middleware may have replaced `end`, and its failure must not affect other replies.
        res.destroy();
      }
    }
  }
}
