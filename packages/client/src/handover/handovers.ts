import { hasStickyDisk, wasSetUp, type DiskExport, type Predecessor } from '@steppe/domain/internal';
import { sleep, type Clock, type Logger, type Random } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { hasCode } from '../alloc-fs/directory.js';
import type { EphemeralDisks } from '../alloc-fs/disk/ephemeral-disks.js';
import type { UntimedEvent } from '../task-events.js';
import { clientError } from '../errors.js';
import { suspended, unlessSuspended, type DiskServers } from '../servers/disk-link.js';
import { DiskMigration, type MigrationResult } from './disk-migration.js';
import { DiskRetention } from './disk-retention.js';
import { HANDOVER_EVENTS } from './handover-events.js';
import type { LocalAllocation } from './local-allocation.js';
import { PredecessorWait, type Progress } from './predecessor-wait.js';

export interface HandoversDeps {
  readonly local: (id: string) => LocalAllocation | undefined;
  /** Without them, allocations only wait for each other. */
  readonly disks: EphemeralDisks | undefined;
  /** Without them, only predecessors on this node count. */
  readonly servers: DiskServers | undefined;
  /** Whether the servers' state is not the one that the allocations come from, so that their responses are ignored. */
  readonly isSuspended: () => boolean;
  /** Called when allocations have become eligible for garbage collection. */
  readonly onRelease: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface ReceiveOptions extends Progress {
  /** Resolves when the servers have confirmed the allocation. */
  readonly confirmed: Promise<void>;
  /** Resolves when the node has capacity for it. */
  readonly capacity: Promise<void> | undefined;
}

/** How long an agent that stops waits for another node to begin a transfer. */
const DELIVERY_IDLE_MS = 15_000;
const DELIVERY_POLL_MS = 250;
const COLLECTED = 'it has been garbage-collected';

/**
 * Makes replacements wait for their predecessors and hands them their ephemeral disks, on this node and between nodes.
 */
export class Handovers {
  readonly #deps: HandoversDeps;
  readonly #wait: PredecessorWait;
  readonly #migration: DiskMigration | undefined;
  readonly #retention: DiskRetention | undefined;
  /** Allocations with a sticky disk that have not received it yet. */
  readonly #receivers = new Set<LocalAllocation>();
  readonly #uploads = new Set<{ readonly allocId: string }>();

  constructor(deps: HandoversDeps) {
    const { disks } = deps;
    const servers = deps.servers && unlessSuspended(deps.servers, deps.isSuspended);
    this.#deps = deps;
    this.#wait = new PredecessorWait({ ...deps, servers });
    if (disks === undefined || servers === undefined) return;
    this.#migration = new DiskMigration({ ...deps, disks, servers });
    this.#retention = new DiskRetention({ ...deps, servers });
  }

  /**
   * Resolves when an allocation may be set up: its predecessors have ended, the node has capacity, and their disk is
   * ready to be installed or an event says why it is not. Can be repeated after an interruption at any point.
   * @throws the reason of the signal, and errors of this node's file system
   */
  async receive(successor: LocalAllocation, options: ReceiveOptions): Promise<void> {
    const { confirmed, capacity, note, signal } = options;
    const { disks } = this.#deps;
    const { allocation } = successor.assigned;
    const isSticky = hasStickyDisk(successor.group);
    const hasDisk = disks?.has(successor.id, true) === true;
    const isBegun = wasSetUp(successor.report) || wasSetUp(allocation);
    if (hasDisk || isBegun || allocation.previousAllocation === '') {
      await abortable(capacity, signal);
      if (hasDisk) return this.#reclaim(successor, disks, options);
      if (!isSticky || disks === undefined || wasSetUp(successor.report)) return;
      if (isBegun) note(HANDOVER_EVENTS.unavailable(undefined, 'the directory of this allocation has been removed'));
      else if (allocation.deploymentStatus?.canary === true) {
        note(HANDOVER_EVENTS.unavailable(undefined, 'a canary runs alongside the allocation that it will replace'));
      }
      return;
    }
    if (isSticky) this.#receivers.add(successor);
    try {
      // A restored allocation may have been replaced, and must not take the disk from its own successor.
      await abortable(confirmed, signal);
      const predecessors = await this.#wait.until(successor, options);
      await abortable(capacity, signal);
      if (isSticky && disks !== undefined) note(await this.#takeDisk(successor, predecessors, disks, options));
    } finally {
      if (this.#receivers.delete(successor)) this.#deps.onRelease();
    }
  }

  /**
   * Streams the disk of an allocation to another node, at the request of a server.
   * @throws CLIENT_ALLOC_NOT_ENDED, CLIENT_DISK_UNREADABLE
   */
  async *upload(order: DiskExport): AsyncGenerator<Uint8Array> {
    const { disks, local, isSuspended } = this.#deps;
    if (isSuspended()) throw suspended();
    if (disks === undefined) throw clientError({ code: 'CLIENT_DISK_UNREADABLE' }, 'its node has no disk');
    const allocId = disks.holderOf(order.allocId);
    const source = local(allocId);
    if (source?.isTerminal === false) {
      throw clientError({ code: 'CLIENT_ALLOC_NOT_ENDED', allocId }, 'its tasks are still running');
    }
    const upload = { allocId };
    this.#uploads.add(upload);
    try {
      const isInUse = order.wasSetUp || (source !== undefined && wasSetUp(source.report));
      yield* disks.upload(allocId, { tasks: order.tasks, wasSetUp: isInUse });
    } catch (error) {
      if (hasCode(error, 'EMFILE', 'ENFILE', 'EAGAIN')) throw error;
      throw clientError({ code: 'CLIENT_DISK_UNREADABLE' }, `its node cannot read it: ${errorMessage(error)}`, error);
    } finally {
      this.#uploads.delete(upload);
    }
  }

  /** Called when all tasks of an allocation are dead. */
  ended(allocation: LocalAllocation): void {
    this.#retention?.add(allocation);
  }

  /** Whether an ended allocation must not be garbage-collected, because a replacement may need its disk. */
  retains({ id, assigned: { allocation } }: LocalAllocation): boolean {
    if (this.#retention?.has(id) === true || [...this.#uploads].some(({ allocId }) => allocId === id)) return true;
    return [...this.#receivers].some(({ assigned: { allocation: receiver } }) => {
      const { namespace, jobId, taskGroup } = receiver;
      return namespace === allocation.namespace && jobId === allocation.jobId && taskGroup === allocation.taskGroup;
    });
  }

  /** Releases at once the allocations that the servers no longer need. */
  async refresh(): Promise<void> {
    await this.#retention?.refresh();
  }

  /** Resolves when other nodes have fetched the disks that they wait for, make no attempt, or the signal aborts. */
  async deliver(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    let activeMs = clock.monotonic();
    await this.refresh();
    for (const id of this.#retention?.reserved ?? []) {
      logger.warn('no other node has asked for an ephemeral disk; a replacement elsewhere will start without it', {
        alloc_id: id,
      });
    }
    if (this.#retention?.isAwaited === true) logger.info('waiting for other nodes to fetch ephemeral disks');
    while (this.#retention?.isAwaited === true && !signal.aborted) {
      if (this.#uploads.size > 0) activeMs = clock.monotonic();
      else if (clock.monotonic() - activeMs >= DELIVERY_IDLE_MS) return;
      await sleep(clock, DELIVERY_POLL_MS);
      await this.refresh();
    }
  }

  stop(): void {
    this.#retention?.stop();
  }

  /** Takes the disk back from a replacement that a restore of the servers has undone. */
  async #reclaim(revived: LocalAllocation, disks: EphemeralDisks, options: ReceiveOptions): Promise<void> {
    const { confirmed, note, signal } = options;
    if (disks.holderOf(revived.id) === revived.id) return;
    // The agent may have been killed before it stored that the allocation had ended.
    await abortable(confirmed, signal);
    const problem = await this.#takeFromHolder(revived.id, revived, disks, signal);
    if (problem !== undefined) await disks.forgetHolder(revived.id);
    note(problem === undefined ? HANDOVER_EVENTS.tookBack() : HANDOVER_EVENTS.unavailable(undefined, problem));
  }

  /** Takes the disk of an allocation on this node from the one that has it now. @returns why that is impossible */
  async #takeFromHolder(
    ownerId: string,
    taker: LocalAllocation,
    disks: EphemeralDisks,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const holderId = disks.holderOf(ownerId);
    const holder = this.#deps.local(holderId);
    if (holder?.isTerminal === false && !holder.isEnding) return `allocation ${holderId.slice(0, 8)} uses it`;
    await abortable(holder?.ended, signal);
    if (disks.holderOf(ownerId) !== holderId) return this.#takeFromHolder(ownerId, taker, disks, signal);
    if (!disks.has(holderId, true)) return COLLECTED;
    disks.takeOver(holderId, taker.id);
    await disks.flushReceipt(taker.id);
    return undefined;
  }

  /** Takes the disk of the newest predecessor that has one. Older ones have at most an outdated copy. */
  async #takeDisk(
    successor: LocalAllocation,
    chain: readonly Predecessor[],
    disks: EphemeralDisks,
    progress: Progress,
  ): Promise<UntimedEvent> {
    for (const from of chain) {
      const local = this.#deps.local(from.id);
      const isSource = from.wasSetUp || (local !== undefined && wasSetUp(local.report));
      const isLocal = from.nodeId === successor.assigned.allocation.nodeId;
      if (isLocal && disks.has(from.id, isSource)) {
        const problem = await this.#takeFromHolder(from.id, successor, disks, progress.signal);
        return problem === undefined ? HANDOVER_EVENTS.tookOver(from) : HANDOVER_EVENTS.unavailable(from, problem);
      }
      const result = isLocal ? ({ kind: 'absent' } as const) : await this.#fetch(successor, from, progress);
      if (result.kind === 'migrated') return HANDOVER_EVENTS.migrated(from, result.summary);
      if (result.kind === 'failed' && (isSource || result.hasBegun)) {
        return HANDOVER_EVENTS.unavailable(from, result.reason);
      }
      if (isSource) return HANDOVER_EVENTS.unavailable(from, COLLECTED);
    }
    return HANDOVER_EVENTS.unavailable(undefined, 'no previous allocation that the servers know has started');
  }

  async #fetch(successor: LocalAllocation, from: Predecessor, progress: Progress): Promise<MigrationResult> {
    const { group } = successor;
    const failed = (reason: string): MigrationResult => ({ kind: 'failed', reason, hasBegun: false });
    if (group?.ephemeralDisk?.migrate !== true) return failed('ephemeral_disk is sticky, but migrate is not set');
    if (!from.isReachable || this.#migration === undefined) return failed('its node is down');
    const tasks = group.tasks.map(({ name }) => name);
    return this.#migration.fetch({ successor, tasks, from }, progress);
  }
}
