import type { Allocation, NodeCredentials } from '@steppe/domain';
import {
  isTerminalAllocation,
  restartLimit,
  serviceHealth,
  SLOT_LEASE_MS,
  slotHoldMs,
  type SlotReply,
} from '@steppe/domain/internal';
import { restartsUnhealthy } from '@steppe/domain/apps/internal';
import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import { ListeningTime, onBeat } from '@steppe/runtime/internal';
import type { Leadership, StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES, RESTART_SLOTS, SERVICE_INSTANCES, type RestartSlot } from '@steppe/state/internal';
import { errorMessage, SteppeError } from '@steppe/values';
import { regionError } from '../errors.js';
import { availableFromMs } from '../nodes/alloc-availability.js';
import { requireNodeSecret } from '../nodes/node-secrets.js';
import { jobOfAllocation, readJob } from '../scheduling/job-rows.js';

export interface RestartSlotsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

const CHECK_MS = 1_000;
const STOPPED_RETRY_MS = 5_000;
/** Keeps a transaction small. */
const MAX_EXPIRED = 64;

/** Bounds the search for the latest replacement. */
const MAX_REPLACEMENTS = 32;

/** The poll interval of the allocations that are next. It grows with the place in the queue. */
const MIN_RETRY_MS = 500;
const MAX_RETRY_MS = 15_000;
/** How late a poll may be before its allocation is removed from the queue. */
const GRACE_MS = 3_000;

/**
 * A semaphore for each group, which limits how many of its allocations restart at once. The slots are in the state.
 * Renewals and queues are only in the leader's memory, so a new leader gives every slot another lease.
 */
export class RestartSlots implements Startable {
  readonly name = 'restart-slots';
  readonly phase: Phase = 'work';
  readonly #deps: RestartSlotsDeps;
  readonly #queues = new SlotQueues();
  /** When each slot was last renewed, by allocation. */
  readonly #renewals = new Map<string, number>();
  /** Nodes cannot renew or poll while the leader is stalled. */
  readonly #time: ListeningTime;
  #isExpiring = false;
  #ticker: Timer | undefined;
  #unlisten: (() => void) | undefined;

  constructor(deps: RestartSlotsDeps) {
    this.#deps = deps;
    this.#time = new ListeningTime(deps.clock, CHECK_MS);
  }

  async start(): Promise<void> {
    const { clock, leadership } = this.#deps;
    this.#time.tick();
    this.#ticker = onBeat(clock, CHECK_MS, () => this.#check());
    this.#unlisten = leadership.onDidChange(() => {
      this.#renewals.clear();
      this.#queues.clear();
    });
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#unlisten?.();
  }

  /**
   * Grants a slot, or queues the allocation. Idempotent.
   * @throws NO_LEADER, NODE_SECRET_MISMATCH, RESTART_SLOT_REFUSED, and what a transaction throws
   */
  async acquire(node: NodeCredentials, allocId: string): Promise<SlotReply> {
    const { state, clock } = this.#deps;
    const snapshot = state.snapshot();
    const allocation = this.#ownAllocation(node, allocId);
    const job = jobOfAllocation(snapshot, allocation);
    const spec = job?.taskGroups.find(({ name }) => name === allocation.taskGroup);
    if (job === undefined || spec === undefined) throw refused('the job of the allocation cannot be read');
    // Its node is about to stop it, so it is not queued.
    if (isTerminalAllocation(allocation)) return { status: 'queued', retryMs: STOPPED_RETRY_MS };
    if (restartsUnhealthy(spec) && isSlowAndNeeded(snapshot, allocation))
      return { status: 'queued', retryMs: MAX_RETRY_MS };
    const limit = restartLimit(job, spec);
    const holdMs = slotHoldMs(spec);
    // The node may have an earlier version of the job.
    if (limit === Infinity) return { status: 'granted', remainingMs: holdMs };
    const group = groupKey(allocation);
    const { ahead, retryMs } = this.#queues.poll(group, allocId, { limit, nowMs: this.#time.now() });
    const holders = (reader: StateReader): readonly RestartSlot[] => [...reader.find(RESTART_SLOTS, 'group', group)];
    // Most polls find no free slot, and need no transaction.
    if (snapshot.get(RESTART_SLOTS, allocId) !== undefined || holders(snapshot).length + ahead < limit) {
      const { value: deadlineAtMs } = await state.transact((tx) => {
        const held = tx.get(RESTART_SLOTS, allocId);
        if (held === undefined && holders(tx).length >= limit) return undefined;
        const slot = held ?? { allocId, group, deadlineAtMs: clock.now() + holdMs };
        if (held === undefined) tx.put(RESTART_SLOTS, slot);
        this.#renewals.set(allocId, this.#time.now());
        this.#queues.leave(group, allocId);
        return slot.deadlineAtMs;
      });
      if (deadlineAtMs !== undefined)
        return {
          status: 'granted',
          remainingMs: Math.max(0, deadlineAtMs - clock.now()),
          isUntilHealthy: true,
        };
    }
    const [holder] = holders(snapshot)
      .map((slot) => ({
        allocId: slot.allocId,
        hasFailed: snapshot.get(ALLOCATIONS, slot.allocId)?.clientStatus === 'failed',
      }))
      .toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed));
    return { status: 'queued', retryMs, ...(holder && { holder }) };
  }

  /** Renews the lease of a slot, if the allocation has one. @throws NO_LEADER, NODE_SECRET_MISMATCH, RESTART_SLOT_REFUSED */
  renew(node: NodeCredentials, allocId: string): void {
    this.#ownAllocation(node, allocId);
    if (this.#deps.state.snapshot().get(RESTART_SLOTS, allocId)) this.#renewals.set(allocId, this.#time.now());
  }

  /** Frees the slot of an allocation, or its place in the queue. Idempotent. @throws as {@link acquire} */
  async release(node: NodeCredentials, allocId: string): Promise<void> {
    this.#queues.leave(groupKey(this.#ownAllocation(node, allocId)), allocId);
    await this.#deps.state.transact((tx) => {
      if (tx.get(RESTART_SLOTS, allocId) !== undefined) tx.delete(RESTART_SLOTS, allocId);
    });
  }

  #ownAllocation(node: NodeCredentials, allocId: string): Allocation {
    const { state, leadership } = this.#deps;
    if (!leadership.isLeader) throw regionError('NO_LEADER');
    const snapshot = state.snapshot();
    requireNodeSecret(snapshot, node.id, node.secret);
    const allocation = snapshot.get(ALLOCATIONS, allocId);
    // Does not reveal whether another node has the allocation.
    if (allocation?.nodeId !== node.id) throw refused('the allocation is not on this node');
    return allocation;
  }

  #check(): void {
    const { state, leadership } = this.#deps;
    this.#time.tick();
    if (!leadership.isLeader) return;
    this.#queues.prune(this.#time.now());
    const snapshot = state.snapshot();
    for (const id of this.#renewals.keys())
      if (snapshot.get(RESTART_SLOTS, id) === undefined) this.#renewals.delete(id);
    const expired = snapshot.rows(RESTART_SLOTS).filter((slot) => !this.#isHeld(snapshot, slot));
    if (expired.length > 0 && !this.#isExpiring) void this.#expire(expired.slice(0, MAX_EXPIRED));
  }

  /** A slot that this leader sees for the first time counts as just renewed. */
  #isHeld(reader: StateReader, slot: RestartSlot): boolean {
    const renewedMs = this.#renewals.get(slot.allocId) ?? this.#time.now();
    this.#renewals.set(slot.allocId, renewedMs);
    const isRenewed = this.#time.now() - renewedMs < SLOT_LEASE_MS;
    return isSlotHeld(reader, slot, { isRenewed, nowMs: this.#deps.clock.now() });
  }

  async #expire(slots: readonly RestartSlot[]): Promise<void> {
    const { state, logger } = this.#deps;
    this.#isExpiring = true;
    try {
      await state.transact((tx) => {
        for (const { allocId } of slots) {
          // It may have been renewed, or released and granted again, in the meantime.
          const slot = tx.get(RESTART_SLOTS, allocId);
          if (slot !== undefined && !this.#isHeld(tx, slot)) tx.delete(RESTART_SLOTS, allocId);
        }
      });
    } catch (error) {
      logger.warn('failed to free restart slots', { error: errorMessage(error) });
    }
    this.#isExpiring = false;
  }
}

const groupKey = ({ namespace, jobId, taskGroup }: Allocation): string => JSON.stringify([namespace, jobId, taskGroup]);

const refused = (message: string): SteppeError => new SteppeError({ code: 'RESTART_SLOT_REFUSED' }, message);

/**
 * Whether an instance is only slow, and its app needs it. A restart for timeouts alone must not take the last instances
 * out of service.
 */
function isSlowAndNeeded(reader: StateReader, { id, namespace, jobId }: Allocation): boolean {
  const rows = [...reader.find(SERVICE_INSTANCES, 'job', jobKey({ namespace, id: jobId }))].filter(
    (row) => !row.isDeleted,
  );
  return (
    rows.some(({ allocId, health }) => allocId === id && health === 'warning') &&
    !rows.some((row) => serviceHealth(row, reader.get(NODES, row.nodeId)) === 'passing')
  );
}

/** Whether a slot stays with its allocation. @param isRenewed - whether its lease has been renewed in time */
function isSlotHeld(
  reader: StateReader,
  { allocId, deadlineAtMs }: RestartSlot,
  { isRenewed, nowMs }: { readonly isRenewed: boolean; readonly nowMs: number },
): boolean {
  const allocation = reader.get(ALLOCATIONS, allocId);
  if (allocation === undefined) return false;
  if (allocation.clientStatus !== 'failed') return isRenewed && !isTerminalAllocation(allocation);
  // Otherwise a secret that makes tasks crash would pass through the group as fast as they fail.
  const replacements = replacementsOf(reader, allocation);
  if (replacements.some((each) => each.clientStatus === 'running' && each.deploymentStatus?.healthy === true))
    return false;
  return nowMs < deadlineAtMs || isStillDown(reader, replacements.at(-1) ?? allocation, nowMs);
}

function replacementsOf(reader: StateReader, failed: Allocation): readonly Allocation[] {
  const found: Allocation[] = [];
  let next = reader.get(ALLOCATIONS, failed.nextAllocation);
  for (; next !== undefined && found.length < MAX_REPLACEMENTS; next = reader.get(ALLOCATIONS, next.nextAllocation))
    found.push(next);
  return found;
}

/** A node judges health only once, so a replacement that keeps running counts as recovered. A new job version starts over. */
function isStillDown(reader: StateReader, latest: Allocation, nowMs: number): boolean {
  const job = readJob(reader, { namespace: latest.namespace, id: latest.jobId });
  if (latest.desiredStatus !== 'run' || job?.jobModifyIndex !== latest.jobModifyIndex) return false;
  const group = job.taskGroups.find(({ name }) => name === latest.taskGroup);
  return availableFromMs(latest, group) > nowMs;
}

/**
 * The allocations that wait for a restart slot, first come first served within each group. They poll, so that a large
 * group holds no calls open on the leader.
 */
class SlotQueues {
  /** By group and allocation: when the queue entry expires. */
  readonly #groups = new Map<string, Map<string, number>>();

  /**
   * Adds an allocation to the queue, or keeps its place.
   * @param limit - the number of slots of the group
   * @returns how many wait before it, counted only as far as that matters, and when it has to poll again
   */
  poll(
    group: string,
    allocId: string,
    { limit, nowMs }: { readonly limit: number; readonly nowMs: number },
  ): { readonly ahead: number; readonly retryMs: number } {
    const queue = this.#groups.get(group) ?? new Map<string, number>();
    this.#groups.set(group, queue);
    const maxAhead = limit * (MAX_RETRY_MS / MIN_RETRY_MS - 1);
    let ahead = 0;
    for (const id of queue.keys()) {
      if (id === allocId || ahead >= maxAhead) break;
      ahead += 1;
    }
    const retryMs = MIN_RETRY_MS * (1 + Math.floor(ahead / limit));
    queue.set(allocId, nowMs + retryMs + GRACE_MS);
    return { ahead, retryMs };
  }

  leave(group: string, allocId: string): void {
    this.#groups.get(group)?.delete(allocId);
  }

  /** Removes the allocations that have stopped polling. */
  prune(nowMs: number): void {
    for (const [group, queue] of this.#groups) {
      for (const [allocId, untilMs] of queue) if (nowMs > untilMs) queue.delete(allocId);
      if (queue.size === 0) this.#groups.delete(group);
    }
  }

  clear(): void {
    this.#groups.clear();
  }
}
