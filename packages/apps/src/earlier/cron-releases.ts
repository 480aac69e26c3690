import type { ApiClient, App } from '@steppe/api';
import { cronId } from '@steppe/domain/apps/internal';
import { isDeepStrictEqual } from 'node:util';
import { releaseAt, type AppState } from '../record/app-state.js';
import { readJob } from '../record/deployed-job.js';
import { codeAndValuesOf } from '../record/job-rights.js';

/**
 * Fills in the release of cron jobs that 0.4.0 has registered. The app's record lacks it, so the job's code and values
 * are compared with those of the serving release.
 */
export async function withCronReleases(client: ApiClient, { name, record, versions }: AppState): Promise<App> {
  const serving = versions.find(({ Version }) => releaseAt(record, Version)?.Version === record.Serving);
  const complete = async (task: App['CronTasks'][number]): Promise<App['CronTasks'][number]> => {
    if (task.Release !== null || serving === undefined) return task;
    const job = await readJob(client, cronId(name, task.Name));
    return job !== undefined && isDeepStrictEqual(codeAndValuesOf(job), codeAndValuesOf(serving))
      ? { ...task, Release: record.Serving }
      : task;
  };
  return { ...record, CronTasks: await Promise.all(record.CronTasks.map(complete)) };
}
