import type { AppRow } from '../app/use-apps.js';
import type { JobRow } from './job-table.js';

/** Adds its app to each job that has one. The service has the app's name, so it is healthy only if the app is. */
export function withApps(jobs: readonly JobRow[], apps: readonly AppRow[] = []): readonly JobRow[] {
  const byKey = new Map(apps.map((app) => [`${app.Namespace}/${app.Name}`, app]));
  return jobs.map((job) => {
    const app = byKey.get(`${job.Namespace}/${job.ID.replace(/\/(?:release|run|cron-[^/]+)$/, '')}`);
    if (app === undefined) return job;
    const { status: Status, reason: Reason } = app.health;
    const isWorse = job.ID === app.Name && job.Status === 'healthy' && Status !== 'healthy';
    return { ...job, app, ...(isWorse && { Status, Reason }) };
  });
}
