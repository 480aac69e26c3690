import type { Allocation } from '@steppe/domain';
import { wasSetUp, type Predecessor } from '@steppe/domain/internal';
import { Backoff, sleep, type Clock, type Logger, type Random } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { UntimedEvent } from '../task-events.js';
import type { DiskServers } from '../servers/disk-link.js';
import { HANDOVER_EVENTS } from './handover-events.js';
import type { LocalAllocation } from './local-allocation.js';

export interface PredecessorWaitDeps {
  readonly local: (id: string) => LocalAllocation | undefined;
  /** Without them, only predecessors on this node are known. */
  readonly servers: DiskServers | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Lets a step of a handover report its progress and be cancelled. */
export interface Progress {
  readonly note: (event: UntimedEvent) => void;
  readonly signal: AbortSignal;
}

const LONG_POLL_MS = 30_000;
/** Further allocations poll at intervals, so that the session has streams left for heartbeats. */
const MAX_LONG_POLLS = 32;
const POLL_INTERVAL_MS = 1_000;
const RETRY = { baseMs: 500, maxMs: 10_000 } as const;

/** Waits until no predecessor of an allocation runs. Those on nodes that are down or disconnected do not count. */
export class PredecessorWait {
  readonly #deps: PredecessorWaitDeps;
  #longPolls = 0;

  constructor(deps: PredecessorWaitDeps) {
    this.#deps = deps;
  }

  /** Rejects only when the signal aborts. @returns the predecessors, newest first */
  async until(successor: LocalAllocation, { note, signal }: Progress): Promise<readonly Predecessor[]> {
    const announced = new Set<string>();
    const announce = (predecessor: Predecessor): void => {
      if (!announced.has(predecessor.id)) note(HANDOVER_EVENTS.waiting(predecessor));
      announced.add(predecessor.id);
    };
    const { chain: near, isComplete } = this.#onThisNode(successor.assigned.allocation);
    const { servers } = this.#deps;
    const chain =
      isComplete || servers === undefined ? near : await this.#askServers(servers, successor, announce, signal);
    // The servers consider a lost allocation terminal, but it may still run on this node.
    for (const predecessor of chain) {
      const local = this.#deps.local(predecessor.id);
      if (local?.isTerminal === false) announce(predecessor);
      await abortable(local?.ended, signal);
    }
    return chain;
  }

  /** Follows the chain while it stays on this node. An allocation that was set up has waited for all before it. */
  #onThisNode({ previousAllocation }: Allocation): { readonly chain: Predecessor[]; readonly isComplete: boolean } {
    const chain: Predecessor[] = [];
    for (let id = previousAllocation; id !== ''; ) {
      const local = this.#deps.local(id);
      if (local === undefined) return { chain, isComplete: false };
      const { allocation } = local.assigned;
      const { nodeId, nodeName } = allocation;
      const isSource = wasSetUp(local.report) || wasSetUp(allocation);
      chain.push({ id, nodeId, nodeName, isRunning: !local.isTerminal, isReachable: true, wasSetUp: isSource });
      id = isSource ? '' : allocation.previousAllocation;
    }
    return { chain, isComplete: true };
  }

  /** @returns the chain once none of its allocations runs */
  async #askServers(
    servers: DiskServers,
    successor: LocalAllocation,
    announce: (predecessor: Predecessor) => void,
    signal: AbortSignal,
  ): Promise<readonly Predecessor[]> {
    const { clock, random, logger } = this.#deps;
    const backoff = new Backoff(RETRY, random);
    let isLong = false;
    for (;;) {
      // A restore can lower the index.
      const { id: allocId, allocModifyIndex: minIndex } = successor.assigned.allocation;
      let pauseMs: number;
      const polls = isLong ? 1 : 0;
      this.#longPolls += polls;
      try {
        const chain = await servers.predecessors({ allocId, minIndex, maxWaitMs: isLong ? LONG_POLL_MS : 0 }, signal);
        const running = chain.find(({ isRunning }) => isRunning);
        if (running === undefined) return chain;
        announce(running);
        backoff.reset();
        isLong ||= this.#longPolls < MAX_LONG_POLLS;
        pauseMs = isLong ? 0 : POLL_INTERVAL_MS;
      } catch (error) {
        signal.throwIfAborted();
        logger.warn('failed to look up previous allocations', { alloc_id: allocId, error: errorMessage(error) });
        isLong = false;
        pauseMs = backoff.next();
      } finally {
        this.#longPolls -= polls;
      }
      if (pauseMs > 0) await sleep(clock, pauseMs, { signal });
    }
  }
}
