import type { Clock } from '@steppe/runtime';
import { onBeat } from '@steppe/runtime/internal';
import type { GrpcCall, GrpcConnection } from '@steppe/runtime/grpc/internal';
import { WATCH } from './etcd-calls.js';
import type { WatchCreateRequest, WatchResponse } from './wire/etcd-messages.js';

export interface WatchHandlers {
  /** Called at least every second, without events if there are none, unless the member is alone. */
  onResponse(response: WatchResponse): void;
  /** Called when the watch ends without having been stopped. */
  onEnd(error: unknown): void;
}

export interface EtcdWatchDeps {
  readonly clock: Clock;
  readonly connect: () => Promise<{
    readonly connection: GrpcConnection;
    readonly headers: Readonly<Record<string, string>>;
  }>;
  readonly handlers: WatchHandlers;
  /** A revision that the cluster is known to have reached. */
  readonly reached?: (() => number) | undefined;
  /** Whether there is no other member to move to, so that signs of life are of no use. */
  readonly isAlone?: () => boolean;
}

/** How often a member is asked for progress, in milliseconds. */
const PROGRESS_MS = 1_000;
/** Idle timeout of a watch, in milliseconds, regardless of the state of the TCP connection. */
const IDLE_TIMEOUT_MS = 3 * PROGRESS_MS;

/**
 * A watch on one member. It starts one revision before the requested one and drops those events, for two reasons: etcd
 * answers no progress request while the start lies in the future, so that an idle watch would seem dead; and before
 * 3.4.34 and 3.5.16, a watch that starts at the compacted revision silently misses its deletions.
 */
export class EtcdWatch {
  readonly #deps: EtcdWatchDeps;
  readonly #stopPolling: () => void;
  readonly #startRevision: number;
  #call: GrpcCall | undefined;
  #isOver = false;
  /** The member's revision in its last response. */
  #revision = 0;
  /** What the cluster had reached at the last two progress requests. */
  #reached = { earlier: 0, later: 0 };

  constructor(request: Partial<WatchCreateRequest>, deps: EtcdWatchDeps) {
    this.#deps = deps;
    const ticker = onBeat(deps.clock, PROGRESS_MS, () => {
      this.#reached = { earlier: this.#reached.later, later: deps.reached?.() ?? 0 };
      if (deps.isAlone?.() === true) this.#call?.setIdleTimeout(IDLE_TIMEOUT_MS);
      else this.#call?.send(WATCH.request.encode({ progress: {} }));
    });
    this.#stopPolling = () => ticker.cancel();
    this.#startRevision = request.startRevision ?? 0;
    // 0 means the current revision.
    const startRevision = this.#startRevision > 1 ? this.#startRevision - 1 : this.#startRevision;
    this.#begin({ ...request, startRevision }).catch((error: unknown) => this.#end(error));
  }

  stop(): void {
    this.#isOver = true;
    this.#stopPolling();
    this.#call?.cancel();
  }

  async #begin(request: Partial<WatchCreateRequest>): Promise<void> {
    const { connection, headers } = await this.#deps.connect();
    if (this.#isOver) return;
    this.#call = connection.call(
      // A member without a leader ends the stream, instead of serving outdated state.
      { path: WATCH.path, headers: { ...headers, hasleader: 'true' }, idleTimeoutMs: IDLE_TIMEOUT_MS },
      {
        onMessage: (bytes) => this.#onResponse(WATCH.reply.decode(bytes)),
        onEnd: (error) => this.#end(error ?? new Error('etcd ended the watch')),
      },
    );
    this.#call.send(WATCH.request.encode({ create: request }));
  }

  #onResponse(response: WatchResponse): void {
    if (this.#isOver) return;
    const events = response.events.filter(({ kv }) => kv === undefined || kv.modRevision >= this.#startRevision);
    this.#deps.handlers.onResponse({ ...response, events });
    if (response.canceled) this.#end(new Error(response.cancelReason || 'etcd cancelled the watch'));
    // A member whose disk hangs keeps answering, and believes that it has a leader.
    const { revision = 0 } = response.header ?? {};
    const isIdle = response.events.length === 0 && revision === this.#revision;
    this.#revision = revision;
    if (isIdle && revision < this.#reached.earlier) this.#end(new Error('the member has stopped applying changes'));
  }

  #end(error: unknown): void {
    if (this.#isOver) return;
    this.stop();
    this.#deps.handlers.onEnd(error);
  }
}
