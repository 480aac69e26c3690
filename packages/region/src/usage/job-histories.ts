import { USAGE_POINTS, UsageRing } from '@steppe/domain/internal';
import { eachInSteps, type Steps } from '@steppe/runtime/internal';
import { JOBS, type JobRow, type StateReader } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import type { UsageLedger } from './usage-ledger.js';

interface Entry {
  readonly ring: UsageRing;
  /** Tells a job from an earlier one with the same id. */
  readonly createIndex: number;
  /** The last slot in which it had allocations. */
  activeSlot: number;
}

/** About 40 MB. */
const MAX_JOBS = 15_000;

/** The histories of the jobs that have had allocations during the last hour. */
export class JobHistories {
  readonly #entries = new Map<string, Entry>();
  readonly #maxJobs: number;

  constructor(maxJobs: number = MAX_JOBS) {
    this.#maxJobs = maxJobs;
  }

  ringOf(job: JobRow): UsageRing | undefined {
    const entry = this.#entries.get(jobKey(job));
    return entry?.createIndex === job.createIndex ? entry.ring : undefined;
  }

  /** Adds a point to each history. At the limit, jobs without allocations make room for those that have some. */
  *record(slot: number, ledger: UsageLedger, reader: StateReader): Steps<void> {
    const idle: string[] = [];
    yield* eachInSteps(this.#entries, ([key, entry]) => {
      if (ledger.isActive(key)) entry.activeSlot = slot;
      if (reader.get(JOBS, key)?.createIndex !== entry.createIndex || slot - entry.activeSlot >= USAGE_POINTS) {
        this.#entries.delete(key);
        return;
      }
      if (entry.activeSlot !== slot) idle.push(key);
      entry.ring.record(slot, ledger.ofJob(key));
    });
    const oldestIdle = idle.values();
    yield* eachInSteps(ledger.activeJobs(), (key) => {
      const job = this.#entries.has(key) ? undefined : reader.get(JOBS, key);
      if (job === undefined) return;
      if (this.#entries.size >= this.#maxJobs) {
        const { value: evicted } = oldestIdle.next();
        if (evicted === undefined) return;
        this.#entries.delete(evicted);
      }
      const ring = new UsageRing();
      ring.record(slot, ledger.ofJob(key));
      this.#entries.set(key, { ring, createIndex: job.createIndex, activeSlot: slot });
    });
  }
}
