import type { DiskExport, Predecessor } from '@steppe/domain';
import { errorMessage, hasStickyDisk, wasSetUp } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { sleep } from '@steppe/runtime';
import { hasCode } from '../alloc-fs/directory.js';
import type { EphemeralDisks } from '../alloc-fs/disk/ephemeral-disks.js';
import type { UntimedEvent } from '../allocs/task-events.js';
import { clientError } from '../errors.js';
import type { DiskServers } from './disk-link.js';
import type { MigrationResult } from './disk-migration.js';
import { DiskMigration } from './disk-migration.js';
import { DiskRetention } from './disk-retention.js';
import { HANDOVER_EVENTS } from './handover-events.js';
import type { LocalAllocation } from './local-allocation.js';
import { unlessAborted } from './local-allocation.js';
import type { Predecessors, Progress } from './predecessor-wait.js';
import { PredecessorWait } from './predecessor-wait.js';

export interface HandoversDeps {
  readonly local: (id: string) => LocalAllocation | undefined;
  /** Without them, allocations only wait for each other. */
  readonly disks: EphemeralDisks | undefined;
  /** Without them, only predecessors on this node count. */
  readonly servers: DiskServers | undefined;
  /** Called when allocations have become free to be removed. */
  readonly onRelease: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface ReceiveOptions extends Progress {
  /** Resolves when the servers have confirmed the allocation. */
  readonly confirmed: Promise<void>;
  /** Resolves when the node has room for it. */
  readonly room: Promise<void> | undefined;
}

/** How long an agent that stops waits for another node to begin a transfer. */
const DELIVERY_IDLE_MS = 15_000;
const DELIVERY_POLL_MS = 250;

/** Passes the place and the ephemeral disk of allocations to their replacements, on this node and between nodes. */
export class Handovers {
  readonly #deps: HandoversDeps;
  readonly #wait: PredecessorWait;
  readonly #migration: DiskMigration | undefined;
  readonly #retention: DiskRetention | undefined;
  /** Allocations with a sticky disk that have not received it yet. */
  readonly #receivers = new Set<LocalAllocation>();
  readonly #uploads = new Set<DiskExport>();

  constructor(deps: HandoversDeps) {
    const { disks, servers } = deps;
    this.#deps = deps;
    this.#wait = new PredecessorWait(deps);
    if (disks === undefined || servers === undefined) return;
    this.#migration = new DiskMigration({ ...deps, disks, servers });
    this.#retention = new DiskRetention({ ...deps, servers });
  }

  /**
   * Resolves when an allocation may be set up: its predecessors have ended, there is room, and their disk is ready to be
   * installed or an event says why it is not. Can be repeated after an interruption at any point.
   * @throws the reason of the signal, and errors of this node's file system
   */
  async receive(successor: LocalAllocation, options: ReceiveOptions): Promise<void> {
    const { confirmed, room, note, signal } = options;
    const { allocation } = successor.assigned;
    const isSticky = hasStickyDisk(successor.group);
    const isBegun = wasSetUp(successor.report) || wasSetUp(allocation);
    if (isBegun || allocation.previousAllocation === '') {
      if (isSticky && !isBegun && allocation.deploymentStatus?.canary === true) {
        note(HANDOVER_EVENTS.unavailable(undefined, 'a canary runs beside the allocation that it will replace'));
      }
      return unlessAborted(room, signal);
    }
    if (isSticky) this.#receivers.add(successor);
    try {
      // A restored allocation may have been replaced, and must not take the disk from its own successor.
      await unlessAborted(confirmed, signal);
      const predecessors = await this.#wait.until(allocation, options);
      await unlessAborted(room, signal);
      const { disks } = this.#deps;
      if (!isSticky || disks === undefined || disks.hasReceived(successor.id)) return;
      note(await this.#takeDisk(successor, predecessors, disks, options));
    } finally {
      if (this.#receivers.delete(successor)) this.#deps.onRelease();
    }
  }

  /**
   * Streams the disk of an allocation for another node, as a server has ordered.
   * @throws CLIENT_ALLOC_NOT_ENDED, CLIENT_DISK_UNREADABLE
   */
  async *upload(order: DiskExport): AsyncGenerator<Uint8Array> {
    const { disks, local } = this.#deps;
    const { allocId, tasks } = order;
    const source = local(allocId);
    if (source?.isTerminal === false) {
      throw clientError({ code: 'CLIENT_ALLOC_NOT_ENDED', allocId }, 'its tasks still run');
    }
    if (disks === undefined) throw clientError({ code: 'CLIENT_DISK_UNREADABLE' }, 'its node has no disk');
    const verify = (): void => {
      if (local(allocId) !== source) throw new Error('it was garbage-collected during the transfer');
    };
    this.#uploads.add(order);
    try {
      // Without a record, the directory may be in the middle of its removal.
      const isInUse = source !== undefined && (order.wasSetUp || wasSetUp(source.report));
      yield* disks.upload(allocId, { tasks, wasSetUp: isInUse, verify });
    } catch (error) {
      if (hasCode(error, 'EMFILE', 'ENFILE', 'EAGAIN')) throw error;
      throw clientError({ code: 'CLIENT_DISK_UNREADABLE' }, `its node cannot read it: ${errorMessage(error)}`, error);
    } finally {
      this.#uploads.delete(order);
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

  /** Takes the disk of the newest predecessor that has one. Older ones have at most an outdated copy. */
  async #takeDisk(
    successor: LocalAllocation,
    { chain, gap }: Predecessors,
    disks: EphemeralDisks,
    progress: Progress,
  ): Promise<UntimedEvent> {
    for (const from of chain) {
      const local = this.#deps.local(from.id);
      const isSource = from.wasSetUp || (local !== undefined && wasSetUp(local.report));
      const isLocal = from.nodeId === successor.assigned.allocation.nodeId;
      if (isLocal && disks.has(from.id, isSource)) {
        disks.takeOver(from.id, successor.id);
        return HANDOVER_EVENTS.tookOver(from);
      }
      const result = isLocal ? ({ kind: 'absent' } as const) : await this.#fetch(successor, from, progress);
      if (result.kind === 'migrated') return HANDOVER_EVENTS.migrated(from, result.summary);
      if (result.kind === 'failed' && (isSource || result.hasBegun)) {
        return HANDOVER_EVENTS.unavailable(from, result.reason);
      }
      if (isSource) return HANDOVER_EVENTS.unavailable(from, 'it has been garbage-collected');
    }
    return HANDOVER_EVENTS.unavailable(undefined, gap ?? 'no previous allocation that the servers know has started');
  }

  async #fetch({ assigned, group }: LocalAllocation, from: Predecessor, progress: Progress): Promise<MigrationResult> {
    const failed = (reason: string): MigrationResult => ({ kind: 'failed', reason, hasBegun: false });
    if (group?.ephemeralDisk?.migrate !== true) return failed('ephemeral_disk is sticky, but migrate is not set');
    if (!from.isReachable || this.#migration === undefined) return failed('its node is down');
    const tasks = group.tasks.map(({ name }) => name);
    return this.#migration.fetch({ allocation: assigned.allocation, tasks, from }, progress);
  }
}
