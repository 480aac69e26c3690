import type { SlotReply } from '@steppe/domain/internal';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { SlotServers } from '../servers/slot-link.js';

export interface SlotClientDeps {
  readonly servers: SlotServers;
  /** `client.rolling_restart.unreachable_timeout`. */
  readonly unreachableTimeoutMs: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export type SlotAnswer =
  | SlotReply
  /** The call has failed, and is worth repeating. */
  | { readonly status: 'unanswered'; readonly retryMs: number }
  /** The calls have failed for too long. */
  | { readonly status: 'unreachable' };

const RETRY_MS = 2_000;

/** The calls of one allocation about its restart slot. None of them rejects. */
export class SlotClient {
  readonly #allocId: string;
  readonly #deps: SlotClientDeps;
  /** When the allocation stops waiting for an answer, in monotonic time; `undefined` while the servers answer. */
  #giveUpMs: number | undefined;

  constructor(allocId: string, deps: SlotClientDeps) {
    this.#allocId = allocId;
    this.#deps = deps;
  }

  async acquire(signal: AbortSignal): Promise<SlotAnswer> {
    const { servers, unreachableTimeoutMs, clock, random } = this.#deps;
    // Random, so that the allocations of a group do not all give up at the same moment.
    const giveUpMs = (this.#giveUpMs ??= clock.monotonic() + unreachableTimeoutMs * (1 - random.next() / 2));
    const call = new AbortScope({ clock, timeoutMs: giveUpMs - clock.monotonic(), signals: [signal] });
    try {
      const reply = await servers.acquire(this.#allocId, call.signal);
      this.reset();
      return reply;
    } catch (error) {
      this.#log('acquire', error);
      const leftMs = call.isExpired ? 0 : giveUpMs - clock.monotonic();
      return leftMs > 0 ? { status: 'unanswered', retryMs: Math.min(RETRY_MS, leftMs) } : { status: 'unreachable' };
    } finally {
      call.release();
    }
  }

  /** Forgets how long the servers have not answered. */
  reset(): void {
    this.#giveUpMs = undefined;
  }

  async renew(signal: AbortSignal): Promise<void> {
    await this.#deps.servers.renew(this.#allocId, signal).catch((error: unknown) => this.#log('renew', error));
  }

  /** Is not retried, because the lease ends by itself. */
  async release(signal: AbortSignal): Promise<void> {
    await this.#deps.servers.release(this.#allocId, signal).catch((error: unknown) => this.#log('release', error));
  }

  #log(call: string, error: unknown): void {
    this.#deps.logger.debug(`failed to ${call} restart slot`, { alloc_id: this.#allocId, error: errorMessage(error) });
  }
}
