import type { Job } from '@steppe/domain';
import { isAppPart, isAppService } from '@steppe/domain/apps/internal';
import type { StateTransaction } from '@steppe/state';
import type { AppRecord } from '@steppe/state/internal';
import { stopJob, type PutJobOptions } from '../jobs/put-job.js';
import { appKeyOf, cronNameOf, stepKey } from './app-jobs.js';
import { deleteApp, putApp, syncApp } from './app-rows.js';
import { afterStop, cronTaskOf, NONE, withCronTask } from './cron-tasks.js';
import { readCronJob } from './read-app.js';

type Stamp = Pick<PutJobOptions, 'nowMs' | 'trackedVersions'>;

/** Stops the cron jobs of a stopped app. @returns the record to store */
export function holdCronJobs(tx: StateTransaction, app: AppRecord, stamp: Stamp): AppRecord {
  const cronTasks = app.cronTasks.map((task) => {
    const job = readCronJob(tx, app, task.name);
    if (job?.stop !== false) return task;
    stopJob(tx, job, { ...stamp, isAutomatic: true });
    return { ...task, state: 'held', jobVersion: job.version + 1 } as const;
  });
  return { ...app, cronTasks };
}

/** Changes the record of an app before a caller purges one of its jobs. */
export function recordPurge(tx: StateTransaction, job: Job, stamp: Stamp): void {
  const key = appKeyOf(job);
  const app = job.parentId === '' && (isAppService(job) || isAppPart(job)) ? syncApp(tx, key) : undefined;
  if (app === undefined) return;
  const name = cronNameOf(job);
  if (isAppService(job)) {
    holdCronJobs(tx, app, stamp);
    deleteApp(tx, key);
  } else if (app.releases.length > 0) {
    if (name === undefined) return;
    putApp(tx, withCronTask(app, { ...afterStop(app, cronTaskOf(app, name)), jobVersion: NONE, release: NONE }));
  } else if (job.id === stepKey(key).id) {
    // Purging the pre-deploy step of an app that has no service yet resets the record of succeeded steps.
    putApp(tx, { ...app, succeededSteps: [] });
  }
}
