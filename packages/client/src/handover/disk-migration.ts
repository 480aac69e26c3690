import type { Predecessor } from '@steppe/domain/internal';
import { Backoff, sleep, type Clock, type Logger, type Random } from '@steppe/runtime';
import { AbortScope, FairSemaphore, peerTimers } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { EphemeralDisks } from '../alloc-fs/disk/ephemeral-disks.js';
import type { TransferSummary } from '../alloc-fs/disk/unpack.js';
import type { DiskServers } from '../servers/disk-link.js';
import { HANDOVER_EVENTS } from './handover-events.js';
import type { LocalAllocation } from './local-allocation.js';
import type { Progress } from './predecessor-wait.js';

export interface DiskMigrationDeps {
  readonly disks: Pick<EphemeralDisks, 'download'>;
  readonly servers: DiskServers;
  /** Whether the node waits for its region to be restored. Failures do not count meanwhile. */
  readonly isSuspended: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface MigrationRequest {
  readonly successor: LocalAllocation;
  readonly tasks: readonly string[];
  readonly from: Predecessor;
}

export type MigrationResult =
  | { readonly kind: 'migrated'; readonly summary: TransferSummary }
  /** The predecessor's node has no data for it. */
  | { readonly kind: 'absent' }
  /** `hasBegun`: the node of the predecessor has data. */
  | { readonly kind: 'failed'; readonly reason: string; readonly hasBegun: boolean };

const MAX_TRANSFERS = 8;
/** A sender that is silent for this long has stalled. */
const IDLE_TIMEOUT_MS = 60_000;
/** Retries stop when both limits are reached. An unreachable node is marked as down earlier, which stops them too. */
const RETRY_WINDOW_MS = 300_000;
const MIN_ATTEMPTS = 3;
const RETRY = { baseMs: 500, maxMs: 5_000 } as const;
/** Failures that are not worth a retry. */
const FINAL_CODES = ['HANDOVER_REFUSED', 'CLIENT_DISK_REJECTED', 'CLIENT_DISK_UNREADABLE'];

/** Fetches ephemeral disks from other nodes. */
export class DiskMigration {
  readonly #deps: DiskMigrationDeps;
  readonly #transfers = new FairSemaphore([MAX_TRANSFERS]);

  constructor(deps: DiskMigrationDeps) {
    this.#deps = deps;
  }

  /** Retries broken transfers. Rejects only when the signal aborts. */
  async fetch(request: MigrationRequest, { note, signal }: Progress): Promise<MigrationResult> {
    const { clock, random, logger, isSuspended } = this.#deps;
    const { from, successor } = request;
    const { allocation } = successor.assigned;
    const backoff = new Backoff(RETRY, random);
    let hasBegun = false;
    const onBegin = (): void => {
      if (!hasBegun) note(HANDOVER_EVENTS.migrating(from));
      hasBegun = true;
    };
    let deadline: number | undefined;
    for (let attempts = 1; ; attempts += 1) {
      try {
        const job = [allocation.namespace, allocation.jobId];
        const summary = await this.#transfers.run(job, () => this.#transfer(request, onBegin, signal), signal);
        return summary === undefined ? { kind: 'absent' } : { kind: 'migrated', summary };
      } catch (error) {
        signal.throwIfAborted();
        const reason = errorMessage(error);
        deadline ??= clock.monotonic() + RETRY_WINDOW_MS;
        const isExhausted = attempts >= MIN_ATTEMPTS && clock.monotonic() >= deadline;
        if (isSuspended()) deadline = undefined;
        else if (isExhausted || FINAL_CODES.some((code) => isSteppeError(error, code))) {
          return { kind: 'failed', reason, hasBegun };
        }
        logger.warn('failed to migrate ephemeral disk', { alloc_id: allocation.id, attempts, error: reason });
        if (attempts === 1) note(HANDOVER_EVENTS.retrying(from, reason));
      }
      await sleep(clock, backoff.next(), { signal });
    }
  }

  async #transfer(
    { successor, tasks, from }: MigrationRequest,
    onBegin: () => void,
    signal: AbortSignal,
  ): Promise<TransferSummary | undefined> {
    const { disks, servers, clock } = this.#deps;
    const { allocation } = successor.assigned;
    const call = new AbortScope({ signals: [signal] });
    const query = { allocId: allocation.id, predecessorId: from.id, minIndex: allocation.allocModifyIndex };
    const source = servers.read(query, call.signal)[Symbol.asyncIterator]();
    const reason = (): Error => new Error(`its node sent nothing for ${IDLE_TIMEOUT_MS / 1_000} seconds`);
    const next = async (): Promise<IteratorResult<Uint8Array>> => {
      call.setDeadline({ clock: peerTimers(clock), timeoutMs: IDLE_TIMEOUT_MS, reason });
      try {
        return await source.next();
      } finally {
        call.clearDeadline();
      }
    };
    try {
      return await disks.download(allocation.id, { next }, { tasks, onBegin, signal });
    } finally {
      await source.return?.().catch(() => undefined);
      call.release();
    }
  }
}
