import type { ApiClient, App, JobHealth, JobRegisterResponse } from '@steppe/api';
import type { Rollout } from '../apply/outcome.js';
import type { Session } from '../events.js';
import type { BatchJob } from '../jobs/batch-jobs.js';
import type { JobContent } from '../jobs/job-source.js';
import type { Action, FullPlan, ReleaseAction } from '../plan/plan.js';
import type { AppState } from '../record/app-state.js';

/** What the servers of a region do for an app. Those of 0.4.0 and earlier keep no record, so their adapter makes up for that. */
export interface AppServers {
  /** Whether they know which pre-deploy steps have succeeded. */
  readonly knowsSteps: boolean;
  /** Whether a revert can have other counts and values than its version. */
  readonly revertsWithCounts: boolean;
  /** Whether they keep a volume from getting a twin under another name. */
  readonly guardsVolumes: boolean;
  /** Whether an app stays stopped when it is deployed. */
  readonly keepsStopped: boolean;
  commandTo(verb: 'start' | 'stop', name: string): string;
  /** Refuses what they cannot do. */
  checkAction(app: AppState, action: Action): void;
  /** Refuses a domain of another app, and writes nothing. */
  checkDomains(client: ApiClient, app: AppState, action: ReleaseAction): Promise<void>;
  readRecord(client: ApiClient, app: AppState): Promise<App | undefined>;
  /** Also creates it. */
  updateRecord(client: ApiClient, app: AppState, changes: Partial<Pick<App, 'Volumes'>>): Promise<void>;
  submitRelease(client: ApiClient, app: AppState, release: HandedRelease): Promise<JobRegisterResponse>;
  /** Lets the cron tasks get the release that serves, and warns of those that do not. */
  settleCronTasks(session: Session, plan: FullPlan, rollout: Rollout): Promise<void>;
  /** The record, with what only the jobs of the app show. @param health - by the IDs of these jobs */
  completeRecord(client: ApiClient, app: AppState, health: ReadonlyMap<string, JobHealth>): Promise<App>;
}

interface HandedRelease {
  readonly action: ReleaseAction;
  readonly content: JobContent;
  readonly cronJobs: readonly BatchJob[];
  readonly author: string;
}
