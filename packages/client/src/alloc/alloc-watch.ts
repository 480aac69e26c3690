import type { AllocationIndexes, AssignedAllocation } from '@steppe/domain';
import { errorMessage, isSteppeError } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { Backoff, sleep } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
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
   */
  apply(allocs: Readonly<Record<string, number>>, changed: readonly AssignedAllocation[]): void;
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
  /** Called when a server does not know the node, which only a heartbeat can confirm. */
  readonly onUnknownNode?: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const MAX_WAIT_MS = 300_000;
const MIN_POLL_INTERVAL_MS = 1_000;
const MISSING_RETRY_MS = 2_000;
const RETRY = { baseMs: 1_000, maxMs: 30_000, spread: [1, 1.25] } as const;

/** Polls the servers for the allocations that the node should run. */
export class AllocWatch {
  readonly #deps: AllocWatchDeps;
  #index = 0;
  /** Number of allocations in the last list; `undefined` before the first. */
  #count: number | undefined;
  readonly #backoff: Backoff;
  #pause: WakeableSleep | undefined;
  /** When a list was last refused, in monotonic milliseconds. */
  #refusedMs = Number.NEGATIVE_INFINITY;
  /** Aborts the current long poll. */
  #call = new AbortController();

  constructor(deps: AllocWatchDeps) {
    this.#deps = deps;
    this.#backoff = new Backoff(RETRY, deps.random);
  }

  /** Starts again from index 0 at once, because the servers' indexes may have changed. */
  reset(): void {
    this.#index = 0;
    this.#call.abort(new Error('restarting the poll'));
    this.#pause?.wake();
  }

  /** Runs until the signal aborts; never rejects. */
  async run({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { clock, logger } = this.#deps;
    signal.addEventListener('abort', () => this.#pause?.wake(), { once: true });
    while (!signal.aborted) {
      let pauseMs = 0;
      this.#pause = new WakeableSleep({ clock });
      try {
        pauseMs = await this.#poll(signal);
        this.#backoff.reset();
      } catch (error) {
        if (signal.aborted) return;
        if (isSteppeError(error, 'NODE_SECRET_MISMATCH')) this.#deps.onUnknownNode?.();
        pauseMs = this.#backoff.next();
        logger[levelOfFailure(error)]('failed to fetch allocations', {
          error: errorMessage(error),
          retry_ms: Math.round(pauseMs),
        });
      }
      if (pauseMs > 0) await this.#pause.wait(pauseMs);
    }
  }

  /** @returns milliseconds to wait before the next poll */
  async #poll(signal: AbortSignal): Promise<number> {
    const { allocations, caller, clock, identity, link, random, region } = this.#deps;
    const { signal: ofCall } = (this.#call = new AbortController());
    const waiting = { signal: AbortSignal.any([signal, ofCall]) };
    const count = this.#count === undefined ? {} : { count: this.#count };
    const query = {
      minIndex: this.#index,
      maxWaitMs: MAX_WAIT_MS,
      withChanged: true,
      ...this.#tokenOptions,
      ...count,
      ...(region && { epoch: region.seenEpoch }),
    };
    const askedMs = clock.monotonic();
    let reply: Awaited<ReturnType<AllocLink['clientAllocs']>>;
    try {
      reply = await caller.poll((server, options) => link.clientAllocs(server, identity, query, options), waiting);
    } catch (error) {
      if (ofCall.aborted) return 0;
      throw error;
    }
    if (ofCall.aborted) return 0;
    const { index, allocs } = reply;
    if (region?.admits(reply) === false) {
      // The next poll only waits for a restore.
      this.#index = Math.max(1, index);
      this.#count = Object.keys(allocs).length;
      // A server that lags behind a restore repeats its response, and each one causes a reset.
      const isRepeated = clock.monotonic() - this.#refusedMs < MIN_POLL_INTERVAL_MS;
      if (isRepeated) await sleep(clock, MIN_POLL_INTERVAL_MS, { signal });
      this.#refusedMs = clock.monotonic();
      return MIN_POLL_INTERVAL_MS;
    }
    // No change, or a stale response from a lagging server, which an immediate retry would repeat.
    if (index <= query.minIndex && query.minIndex > 0) {
      return Math.max(0, MIN_POLL_INTERVAL_MS - (clock.monotonic() - askedMs));
    }
    const ids = allocations.outdated(allocs);
    const changed = await this.#changed(ids, reply, signal);
    // The state may have been replaced in the meantime.
    if (ofCall.aborted) return 0;
    region?.advance(allocs);
    allocations.apply(allocs, changed);
    this.#count = Object.keys(allocs).length;
    if (changed.length < ids.length) {
      // The server does not have some of them yet, or has already deleted them.
      this.#index = 0;
      return MISSING_RETRY_MS * (1 + random.next());
    }
    // The index is 0 until the first placement, but a query with index 0 returns at once instead of blocking.
    this.#index = Math.max(1, index);
    return 0;
  }

  get #tokenOptions(): { readonly onlyDeclaredTokens?: true } {
    return this.#deps.onlyDeclaredTokens === true ? { onlyDeclaredTokens: true } : {};
  }

  /** Takes the allocations from the reply, and fetches those that it lacks. */
  async #changed(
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
