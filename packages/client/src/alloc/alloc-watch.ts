import type { AllocationIndexes, AssignedAllocation } from '@steppe/domain';
import { Backoff, sleep, type Clock, type Logger, type Random, type Timer } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { NodeIdentity } from '../identity/node-identity.js';
import type { RegionGuard } from '../region/region-guard.js';
import type { AllocLink } from '../servers/alloc-link.js';
import type { ServerCaller } from '../servers/server-caller.js';
import { levelOfFailure } from '../servers/server-failure.js';

/** The node's allocations, kept up to date by {@link AllocWatch}. */
export interface WatchedAllocations {
  /** Returns the ids of new or changed allocations. @param allocs - `allocModifyIndex` by id */
  outdated(allocs: Readonly<Record<string, number>>): readonly string[];
  /**
   * Makes `allocs` the full set of the node's allocations; `changed` holds the current version of those that changed.
   * @param deleted - those that the servers order the node to remove
   */
  apply(
    allocs: Readonly<Record<string, number>>,
    changed: readonly AssignedAllocation[],
    deleted?: readonly string[],
  ): void;
  /** Reports whether the servers want the ingress on this node. */
  expectIngress?(isExpected: boolean): void;
}

export interface AllocWatchDeps {
  readonly identity: NodeIdentity;
  readonly link: Pick<AllocLink, 'clientAllocs' | 'allocations'>;
  readonly caller: ServerCaller;
  readonly allocations: WatchedAllocations;
  /** Whether the node's hooks do without the tokens that jobs have no use for; default false. */
  readonly onlyDeclaredTokens?: boolean;
  /** Without it, the node follows any servers. */
  readonly region?: Pick<RegionGuard, 'admits' | 'advance' | 'seenEpoch'>;
  /** Whether another machine has the node, so that its lists are not for this one. */
  readonly isHeldBack?: () => boolean;
  /** Called when a server does not know the node, which only a heartbeat can confirm. */
  readonly onUnknownNode?: () => void;
  /** Called when {@link AllocWatch.stall} has changed, or when a heartbeat should decide on it. */
  readonly onStallChange?: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The version of the servers' list that the node has. A poll blocks until that changes. */
interface Cursor {
  /** 0 makes the poll return at once. */
  readonly minIndex: number;
  /** Number of allocations; absent before the first list. */
  readonly count?: number;
}

const MAX_WAIT_MS = 300_000;
/** How long the node may be behind its servers while they accept its heartbeats. */
const STALL_MS = 20_000;
const MIN_POLL_INTERVAL_MS = 1_000;
const MISSING_RETRY_MS = 2_000;
const RETRY = { baseMs: 1_000, maxMs: 30_000, spread: [1, 1.25] } as const;

/** Polls the servers for the allocations that the node should run. */
export class AllocWatch {
  readonly #deps: AllocWatchDeps;
  #cursor: Cursor = { minIndex: 0 };
  /** The index of the last list. */
  #knownIndex = 0;
  readonly #backoff: Backoff;
  /** When a list was last refused, in monotonic milliseconds. */
  #refusedMs = Number.NEGATIVE_INFINITY;
  /** The current poll and the pause after it. */
  #round: AbortScope | undefined;
  /** Why the last poll has failed. */
  #failure: string | undefined;
  /** Since the first heartbeat that found the node behind. */
  #behind: { readonly sinceMs: number; readonly timer: Timer } | undefined;
  #stall: { readonly code: string; readonly message: string } | undefined;

  constructor(deps: AllocWatchDeps) {
    this.#deps = deps;
    this.#backoff = new Backoff(RETRY, deps.random);
  }

  /** Set while the servers accept heartbeats, but the node gets no allocations from them. */
  get stall(): { readonly code: string; readonly message: string } | undefined {
    return this.#stall;
  }

  /** Called after each accepted heartbeat. @param allocIndex - of the node's newest allocation, if the leader tells it */
  compare(allocIndex = 0): void {
    const { clock, logger, onStallChange } = this.#deps;
    const isBehind = this.#failure !== undefined || this.#cursor.count === undefined || allocIndex > this.#knownIndex;
    if (!isBehind || this.#round === undefined) return;
    this.#behind ??= { sinceMs: clock.monotonic(), timer: clock.setTimer(STALL_MS, () => onStallChange?.()) };
    if (clock.monotonic() - this.#behind.sinceMs < STALL_MS) return;
    // A poll that hangs may work on a new stream.
    if (this.#failure === undefined) this.reset();
    if (this.#stall !== undefined) return;
    const message =
      'the node cannot receive allocations, although the servers accept its heartbeats; its log has the cause';
    this.#stall = { code: 'ALLOCATIONS_STALLED', message };
    logger.error('the node cannot receive allocations', { error: this.#failure ?? 'its server sends no news' });
    onStallChange?.();
  }

  /** Starts again from index 0 at once, because the servers' indexes may have changed. */
  reset(): void {
    this.#cursor = { ...this.#cursor, minIndex: 0 };
    this.#round?.abort(new Error('restarting the poll'));
  }

  /** Runs until the signal aborts; never rejects. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    while (!signal.aborted) {
      const round = new AbortScope({ signals: [signal] });
      this.#round = round;
      let pauseMs = 0;
      try {
        pauseMs = await this.#poll(round.signal, signal);
        this.#backoff.reset();
        this.#noteAnswer();
      } catch (error) {
        if (round.signal.aborted) this.#backoff.reset();
        else pauseMs = this.#reportFailure(error);
      }
      if (pauseMs > 0) await sleep(this.#deps.clock, pauseMs, round).catch(() => undefined);
      round.release();
    }
    this.#behind?.timer.cancel();
    this.#round = undefined;
  }

  /** @returns milliseconds to wait before the next poll, as do the methods that handle its outcomes */
  async #poll(round: AbortSignal, lifetime: AbortSignal): Promise<number> {
    const { caller, clock, identity, link, region } = this.#deps;
    const query = {
      ...this.#cursor,
      // After a failure, a prompt answer shows that the stream works again.
      maxWaitMs: this.#failure === undefined ? MAX_WAIT_MS : MIN_POLL_INTERVAL_MS,
      withChanged: true,
      ...this.#tokenOptions,
      ...(region && { epoch: region.seenEpoch }),
    };
    const askedMs = clock.monotonic();
    const reply = await caller.poll((server, options) => link.clientAllocs(server, identity, query, options), {
      signal: round,
    });
    round.throwIfAborted();
    if (this.#deps.isHeldBack?.() === true || region?.admits(reply) === false) return this.#refuse(reply, lifetime);
    if (query.minIndex === 0 || reply.index > query.minIndex) return this.#apply(reply, round);
    if (reply.index === query.minIndex) this.#deps.allocations.expectIngress?.(reply.hasIngress === true);
    // No change, or a stale response from a lagging server, which an immediate retry would repeat.
    return MIN_POLL_INTERVAL_MS - (clock.monotonic() - askedMs);
  }

  async #apply(reply: AllocationIndexes, round: AbortSignal): Promise<number> {
    const { allocations, random, region } = this.#deps;
    const ids = allocations.outdated(reply.allocs);
    const changed = await this.#fetchChanged(ids, reply, round);
    // The state may have been replaced in the meantime.
    round.throwIfAborted();
    region?.advance(reply);
    allocations.apply(reply.allocs, changed, reply.deleted);
    allocations.expectIngress?.(reply.hasIngress === true);
    // The server may not have some of them yet, or may have deleted them.
    const isIncomplete = changed.length < ids.length;
    this.#knownIndex = reply.index;
    this.#cursor = { ...cursorAfter(reply), ...(isIncomplete && { minIndex: 0 }) };
    return isIncomplete ? MISSING_RETRY_MS * (1 + random.next()) : 0;
  }

  /** Skips a list from another state of the region. The next poll only waits for a restore. */
  async #refuse(reply: AllocationIndexes, lifetime: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    this.#cursor = cursorAfter(reply);
    // A server that lags behind a restore repeats its response. Each one causes a reset, which must not end this pause.
    const isRepeated = clock.monotonic() - this.#refusedMs < MIN_POLL_INTERVAL_MS;
    if (isRepeated) await sleep(clock, MIN_POLL_INTERVAL_MS, { signal: lifetime });
    this.#refusedMs = clock.monotonic();
    return MIN_POLL_INTERVAL_MS;
  }

  #noteAnswer(): void {
    const wasStalled = this.#stall !== undefined;
    this.#behind?.timer.cancel();
    [this.#failure, this.#behind, this.#stall] = [undefined, undefined, undefined];
    if (wasStalled) this.#deps.onStallChange?.();
  }

  #reportFailure(error: unknown): number {
    this.#failure = errorMessage(error);
    if (isSteppeError(error, 'NODE_SECRET_MISMATCH')) this.#deps.onUnknownNode?.();
    const pauseMs = this.#backoff.next();
    const fields = { error: errorMessage(error), retry_ms: Math.round(pauseMs) };
    this.#deps.logger[levelOfFailure(error)]('failed to fetch allocations', fields);
    return pauseMs;
  }

  get #tokenOptions(): { readonly onlyDeclaredTokens?: true } {
    return this.#deps.onlyDeclaredTokens === true ? { onlyDeclaredTokens: true } : {};
  }

  /** Takes the allocations from the reply, and fetches those that it lacks. */
  async #fetchChanged(
    ids: readonly string[],
    { allocs, changed = [] }: AllocationIndexes,
    signal: AbortSignal,
  ): Promise<readonly AssignedAllocation[]> {
    const missing = new Set(ids);
    const included = changed.filter(({ allocation }) => missing.delete(allocation.id));
    return missing.size === 0 ? included : [...included, ...(await this.#pull([...missing], allocs, signal))];
  }

  #pull(
    ids: readonly string[],
    allocs: Readonly<Record<string, number>>,
    signal: AbortSignal,
  ): Promise<readonly AssignedAllocation[]> {
    const { caller, identity, link } = this.#deps;
    const highest = Math.max(...ids.map((id) => allocs[id] ?? 0));
    const query = { ids, minIndex: Math.max(0, highest - 1), ...this.#tokenOptions };
    return caller.call((server) => link.allocations(server, identity, query, { signal }), { signal });
  }
}

/** The index of a list is 0 until the first placement, but the next poll must block. */
const cursorAfter = ({ index, allocs }: AllocationIndexes): Cursor => ({
  minIndex: Math.max(1, index),
  count: Object.keys(allocs).length,
});
