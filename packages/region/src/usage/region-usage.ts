import type { NodeCredentials } from '@steppe/domain';
import {
  USAGE_INTERVAL_MS,
  UsageRing,
  usageSlot,
  type UsageHistory,
  type UsagePoint,
  type UsageReport,
} from '@steppe/domain/internal';
import { TimeSlicer, type Clock, type Logger, type Phase, type Startable } from '@steppe/runtime';
import { abortable, Duty, type Steps } from '@steppe/runtime/internal';
import type { JobRow, Leader, Leadership, StateStore } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { ownNode } from '../nodes/node-secrets.js';
import { JobHistories } from './job-histories.js';
import { UsageLedger } from './usage-ledger.js';

export interface RegionUsageDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  /** Calls {@link RegionUsage.pointsFrom} on the leader. */
  readonly fetchPoints: (leader: Leader, slot: number, signal: AbortSignal) => Promise<UsageHistory>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** What only the leader has. */
interface Books {
  readonly ledger: UsageLedger;
  readonly jobs: JobHistories;
  readonly unlisten: () => void;
}

/** Time into a slot at which the leader records its point, and at which followers copy it. */
const RECORD_AT_MS = 500;
const COPY_AT_MS = 2_500;

/** The usage of the region, its nodes and its jobs, in the leader's memory. Followers copy the region's history. */
export class RegionUsage implements Startable {
  readonly name = 'region-usage';
  readonly phase: Phase = 'work';
  readonly #deps: RegionUsageDeps;
  readonly #region = new UsageRing();
  #books: Books | undefined;
  readonly #duty: Duty;
  #unlisten: (() => void) | undefined;

  constructor(deps: RegionUsageDeps) {
    this.#deps = deps;
    this.#duty = new Duty({ task: 'update the history of usage', round: (signal) => this.#update(signal) }, deps);
  }

  async start(): Promise<void> {
    this.#unlisten = this.#deps.leadership.onDidChange(() => this.#duty.restart());
    this.#duty.start();
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    await this.#duty.stop();
    this.#closeBooks();
  }

  /** @returns how often the node should report, milliseconds @throws NODE_NOT_FOUND, NODE_SECRET_MISMATCH */
  report(credentials: NodeCredentials, report: UsageReport): number {
    const node = ownNode(this.#deps.state.snapshot(), credentials);
    if (!this.#deps.leadership.isLeader) return USAGE_INTERVAL_MS;
    const { ledger } = this.#openBooks();
    ledger.report(node, report);
    return ledger.reportIntervalMs;
  }

  *current(): Steps<Pick<UsageLedger, 'ofNode' | 'ofJob'>> {
    return (yield* this.#loadedBooks()).ledger;
  }

  *regionHistory(): Steps<UsageHistory> {
    const { ledger } = yield* this.#loadedBooks();
    return this.#endingNow(this.#region, ledger.ofRegion());
  }

  *jobHistory(job: JobRow): Steps<UsageHistory> {
    const { ledger, jobs } = yield* this.#loadedBooks();
    return this.#endingNow(jobs.ringOf(job), ledger.ofJob(jobKey(job)));
  }

  /** The recorded points of the region from a slot on. */
  pointsFrom(slot: number): UsageHistory {
    const { firstSlot, points } = this.#region.history();
    // The last one in any case, for a follower that has copied points from a clock that was ahead.
    const skipped = Math.max(0, Math.min(slot - firstSlot, points.length - 1));
    return { firstSlot: firstSlot + skipped, points: points.slice(skipped) };
  }

  /** The last point of a history is the current usage, so that it is never empty and agrees with the lists. */
  #endingNow(ring: UsageRing | undefined, now: UsagePoint): UsageHistory {
    const slot = usageSlot(this.#deps.clock.now());
    const { firstSlot, points = [] } = ring?.history(slot) ?? {};
    return firstSlot === undefined || points.length === 0
      ? { firstSlot: slot, points: [now] }
      : { firstSlot, points: [...points.slice(0, -1), now] };
  }

  /** @returns the time until the next slot */
  async #update(signal: AbortSignal): Promise<number> {
    const { leadership, clock, logger } = this.#deps;
    const { isLeader } = leadership;
    if (isLeader) await this.#record(signal);
    else {
      // A failure is expected here, because the leader may be gone.
      await abortable(this.#copy(signal), signal).catch((error: unknown) =>
        logger.debug('failed to update the history of usage', { error: errorMessage(error) }),
      );
    }
    return USAGE_INTERVAL_MS - (clock.now() % USAGE_INTERVAL_MS) + (isLeader ? RECORD_AT_MS : COPY_AT_MS);
  }

  async #record(signal: AbortSignal): Promise<void> {
    const slices = new TimeSlicer(this.#deps.clock);
    const steps = this.#recordSteps();
    while (steps.next().done !== true) if (slices.isOver) await slices.next({ signal });
  }

  *#recordSteps(): Steps<void> {
    const { ledger, jobs } = yield* this.#loadedBooks();
    const slot = usageSlot(this.#deps.clock.now());
    yield* ledger.expire();
    this.#region.record(slot, ledger.ofRegion());
    yield* jobs.record(slot, ledger, this.#deps.state.snapshot());
  }

  async #copy(signal: AbortSignal): Promise<void> {
    this.#closeBooks();
    const leader = this.#deps.leadership.leader();
    if (leader === undefined) return;
    const { firstSlot, points } = await this.#deps.fetchPoints(leader, this.#region.lastSlot ?? 0, signal);
    if (signal.aborted) return;
    for (const [position, point] of points.entries())
      if (point !== null) this.#region.record(firstSlot + position, point);
  }

  *#loadedBooks(): Steps<Books> {
    const books = this.#openBooks();
    yield* books.ledger.load();
    return books;
  }

  #openBooks(): Books {
    if (this.#books !== undefined) return this.#books;
    const { state, clock } = this.#deps;
    const ledger = new UsageLedger(state.snapshot(), clock);
    const unlisten = state.onDidCommit((commit) => {
      // Without a commit, the whole state has been replaced.
      if (commit === undefined) this.#closeBooks();
      else ledger.apply(commit, state.snapshot());
    });
    this.#books = { ledger, jobs: new JobHistories(), unlisten };
    return this.#books;
  }

  #closeBooks(): void {
    this.#books?.unlisten();
    this.#books = undefined;
  }
}
