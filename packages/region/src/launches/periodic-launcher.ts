import type { Job, JobKey } from '@steppe/domain';
import { TimeSlicer, type Clock, type Logger, type Phase, type Startable, type Timer } from '@steppe/runtime';
import { Duty, onClockJump } from '@steppe/runtime/internal';
import { JOBS, type Leadership, type StateReader, type StateStore } from '@steppe/state';
import { jobKey, PERIODIC_LAUNCHES, SCALING_POLICIES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { normalizeStoredJob } from '../jobs/admit-job.js';
import { writeInBatches } from '../scheduling/write-in-batches.js';
import { jobOfRow, readJob } from '../scheduling/job-rows.js';
import { beginSchedule, dueTime, isScheduled } from './launch-times.js';
import type { PeriodicJobs } from './periodic-jobs.js';
import { putPolicies } from './scaling-policies.js';
import { positionAt } from './schedule-position.js';

export interface PeriodicLauncherDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly jobs: Pick<PeriodicJobs, 'launchDue'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Longest sleep between checks, because small steps of the wall clock add up. */
const MAX_WAIT_MS = 30_000;
const RETRY_MS = 1_000;
/** Number of concurrent launches. The launcher yields to the event loop between batches. */
const BATCH_SIZE = 8;

/** Launches periodic jobs when they are due. Runs on the leader. */
export class PeriodicLauncher implements Startable {
  readonly name = 'periodic-launcher';
  readonly phase: Phase = 'work';
  readonly #deps: PeriodicLauncherDeps;
  readonly #duty: Duty;
  #unlisten: (() => void) | undefined;
  /** Monotonic. Two servers that both believe they lead must not move a schedule to and fro without pause. */
  #movedAtMs = Number.NEGATIVE_INFINITY;
  #jumps: Timer | undefined;
  /** The current leadership term, and when the launcher first saw it, by both clocks. */
  #lead: { readonly term: number; readonly sinceMs: number; readonly monotonicMs: number } | undefined;

  constructor(deps: PeriodicLauncherDeps) {
    this.#deps = deps;
    this.#duty = new Duty(
      {
        task: 'find periodic jobs that are due',
        retry: { baseMs: RETRY_MS, maxMs: RETRY_MS },
        whileLeading: deps.leadership,
        onEnd: () => (this.#lead = undefined),
        round: () => this.#check(),
      },
      deps,
    );
  }

  async start(): Promise<void> {
    this.#unlisten = this.#deps.state.onDidCommit((commit) => {
      if (commit?.mutations.some(({ table }) => table === PERIODIC_LAUNCHES.name) ?? true) this.#duty.wake();
    });
    this.#jumps = onClockJump(this.#deps.clock, () => this.#duty.wake());
    this.#duty.start();
  }

  stop(): Promise<void> {
    this.#unlisten?.();
    this.#jumps?.cancel();
    return this.#duty.stop();
  }

  /** Launches what is due. @returns how long to wait for the next launch, in milliseconds */
  async #check(): Promise<number> {
    const { state, leadership, clock } = this.#deps;
    const { term } = leadership;
    if (this.#lead?.term !== term) {
      const lead = { term, sinceMs: clock.now(), monotonicMs: clock.monotonic() };
      await backfillJobs(state, clock);
      this.#lead = lead;
    }
    const sinceMs = Math.min(this.#lead.sinceMs, clock.now() - (clock.monotonic() - this.#lead.monotonicMs));
    const snapshot = state.snapshot();
    const turns = new TimeSlicer(clock);
    const due: JobKey[] = [];
    const mayMove = clock.monotonic() - this.#movedAtMs >= RETRY_MS;
    let nextMs = Infinity;
    for (const row of snapshot.rows(PERIODIC_LAUNCHES)) {
      if (turns.isOver) await turns.next();
      const nowMs = clock.now();
      const mustMove = positionAt(row, nowMs) !== row;
      if (mustMove && mayMove) this.#movedAtMs = clock.monotonic();
      const dueMs = mustMove ? nowMs + (mayMove ? 0 : RETRY_MS) : (dueTime(snapshot, row) ?? Infinity);
      if (dueMs <= nowMs) due.push(row);
      else nextMs = Math.min(nextMs, dueMs);
    }
    let areDone = true;
    for (let at = 0; at < due.length; at += BATCH_SIZE) {
      if (turns.isOver) await turns.next();
      const launches = due.slice(at, at + BATCH_SIZE).map((job) => this.#launch(job, sinceMs));
      areDone = (await Promise.all(launches)).every(Boolean) && areDone;
    }
    if (!areDone) return RETRY_MS;
    return nextMs === Infinity ? Infinity : Math.max(1, Math.min(nextMs - clock.now(), MAX_WAIT_MS));
  }

  /** @returns whether the job was due and is done; otherwise, the clock was set back or the write failed */
  async #launch({ namespace, id }: JobKey, leaderSinceMs: number): Promise<boolean> {
    const { jobs, logger } = this.#deps;
    try {
      const launch = await jobs.launchDue({ namespace, id }, leaderSinceMs);
      if (launch === undefined) return false;
      const { childId, refusal } = launch;
      if (refusal !== undefined) this.#warn('periodic job launch rejected', refusal, { namespace, job: id });
      else if (childId === undefined)
        logger.debug('skipped launch because the previous one is still running', { namespace, job: id });
      else logger.debug('launched periodic job', { namespace, job: id, child: childId });
      return true;
    } catch (error) {
      this.#warn('failed to launch periodic job', error, { namespace, job: id });
      return false;
    }
  }

  /** Stays silent after losing leadership, because the next leader retries. */
  #warn(message: string, error: unknown, fields = {}): void {
    const { leadership, logger } = this.#deps;
    if (leadership.isLeader && this.#lead !== undefined)
      logger.warn(message, { ...fields, error: errorMessage(error) });
  }
}

/** Backfills the launch schedules and scaling policies of jobs that earlier versions of Steppe stored. */
async function backfillJobs(state: StateStore, clock: Clock): Promise<void> {
  const snapshot = state.snapshot();
  const turns = new TimeSlicer(clock);
  const found: JobKey[] = [];
  for (const row of snapshot.range(JOBS)) {
    if (turns.isOver) await turns.next();
    if (needsBackfill(snapshot, jobOfRow(snapshot, row))) found.push(row);
  }
  const submitTimeMs = clock.now();
  await writeInBatches(found, async (batch) => {
    const { index } = await state.transact((tx) => {
      for (const key of batch) {
        const job = readJob(tx, key);
        if (job === undefined || !needsBackfill(tx, job)) continue;
        beginSchedule(tx, { ...job, submitTimeMs });
        putPolicies(tx, normalizeStoredJob(job));
      }
    });
    return index;
  });
}

function needsBackfill(reader: StateReader, job: Job): boolean {
  if (isScheduled(job)) return reader.get(PERIODIC_LAUNCHES, jobKey(job)) === undefined;
  const hasPolicies = job.parentId === '' && job.taskGroups.some(({ scaling }) => scaling !== undefined);
  return hasPolicies && [...reader.find(SCALING_POLICIES, 'job', jobKey(job))].length === 0;
}
