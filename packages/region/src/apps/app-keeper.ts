import type { JobKey } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { TimeSlicer, type Startable } from '@steppe/runtime';
import { JOBS } from '@steppe/state';
import { APPS, jobKey, NAMESPACES, SCHEDULER_CONFIGURATION } from '@steppe/state/internal';
import { jobOfRow } from '../scheduling/job-rows.js';
import { CommitDuty, type CommitDutyDeps } from './commit-duty.js';
import type { CronFollower } from './cron-follower.js';

interface AppKeeperDeps extends CommitDutyDeps {
  readonly follower: CronFollower;
}

/** Admission rules can change their answer without a write. */
const RETRY_MS = 15_000;

/** On the leader, visits every app once in a term, and then those that change. */
export class AppKeeper extends CommitDuty implements Startable {
  readonly name = 'steppe.app-keeper';
  readonly #deps: AppKeeperDeps;
  /** With the monotonic time from which each is due. */
  readonly #waiting = new Map<string, { readonly app: JobKey; readonly dueMs: number }>();
  #hasScanned = false;

  constructor(deps: AppKeeperDeps) {
    super('update the cron jobs of apps', deps);
    this.#deps = deps;
  }

  protected forget(): void {
    this.#hasScanned = false;
    this.#waiting.clear();
  }

  protected onChange(table: string, key: string): void {
    if (table === APPS.name || table === JOBS.name) this.#notice(key);
    else if (table === SCHEDULER_CONFIGURATION.name) for (const each of this.#waiting.keys()) this.#notice(each);
    else if (table === NAMESPACES.name)
      for (const app of this.#deps.state.snapshot().range(APPS, { prefix: `${key}/` })) this.#notice(jobKey(app));
  }

  #notice(key: string): void {
    const snapshot = this.#deps.state.snapshot();
    const job = snapshot.get(JOBS, key);
    const app = job !== undefined && isAppService(jobOfRow(snapshot, job)) ? job : snapshot.get(APPS, key);
    if (app === undefined) return;
    this.#waiting.set(key, { app, dueMs: Number.NEGATIVE_INFINITY });
    this.duty.wake();
  }

  protected async round(signal: AbortSignal): Promise<number> {
    const { state, follower, clock } = this.#deps;
    const turns = new TimeSlicer(clock);
    if (!this.#hasScanned) {
      for (const row of [...state.snapshot().range(APPS), ...state.snapshot().range(JOBS)]) {
        if (turns.isOver) await turns.next();
        this.#notice(jobKey(row));
      }
      this.#hasScanned = !signal.aborted;
    }
    const failures: unknown[] = [];
    for (const [key, { app, dueMs }] of Array.from(this.#waiting)) {
      if (turns.isOver) await turns.next();
      if (signal.aborted || dueMs > clock.monotonic()) continue;
      this.#waiting.delete(key);
      try {
        const problems = await follower.follow(app);
        if (problems.length > 0 && !this.#waiting.has(key))
          this.#waiting.set(key, { app, dueMs: clock.monotonic() + RETRY_MS });
      } catch (error) {
        // One app must not hold up the others.
        failures.push(error);
        this.#waiting.set(key, { app, dueMs });
      }
    }
    if (failures.length > 0) throw failures[0];
    return this.#waiting.size > 0 ? RETRY_MS : Number.POSITIVE_INFINITY;
  }
}
