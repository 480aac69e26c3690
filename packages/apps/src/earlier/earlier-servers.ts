// Servers of 0.4.0 and earlier know only jobs, so the caller does what it can of their part.
import type { App, JobHealth } from '@steppe/api';
import { cronId } from '@steppe/domain/apps/internal';
import { registerJob, registerPart, submitting } from '../apply/register-job.js';
import { copyValues } from '../apply/stored-env.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { cronJobsOf, type BatchJob } from '../jobs/batch-jobs.js';
import { listParts } from '../record/app-parts.js';
import { noSuchApp, type AppState } from '../record/app-state.js';
import { requireDerivable } from '../record/job-rights.js';
import { readAppState } from '../record/read-app.js';
import type { AppServers } from '../servers/app-servers.js';
import { sendHelper } from '../uploads/helper-files.js';

export const EARLIER_SERVERS: AppServers = {
  knowsSteps: false,
  revertsWithCounts: false,
  guardsVolumes: false,
  keepsStopped: false,
  commandTo: (verb, name) => `\`steppe job ${verb} ${name}\``,
  checkAction(app, { type }) {
    if (type === 'initial-values') throw noSuchApp(app);
    if (type === 'start' || type === 'stop')
      throw appError('APP_REFUSED', `\`steppe app ${type}\` needs Steppe 0.5.0 on all servers.`);
  },
  // The view of their ingress shows the owners that the token can see.
  checkDomains: () => Promise.resolve(),
  readRecord: () => Promise.resolve(undefined),
  updateRecord: () => Promise.resolve(),
  submitRelease(client, { name: id, job, caller }, { action: { revertOf }, content }) {
    if (revertOf === undefined || revertOf === job?.Version)
      return registerJob(client, content, job?.JobModifyIndex ?? 0, caller);
    const request = { JobID: id, JobVersion: revertOf, EnforcePriorVersion: job?.Version ?? 0 };
    return submitting(client.put('/v1/job/{id}/revert', { id }, request), caller);
  },
  async settleCronTasks(session, { app }, { outcome: { status, deployment }, isReverted }) {
    const isAbandoned = status === 'cancelled' || (deployment !== undefined && !isReverted);
    if (isAbandoned || !(await syncCronTasks(session, app)) || status !== 'pending') return;
    const message =
      'the cron tasks have the new release already, and keep it if its rollout is reverted; `steppe app status` shows that';
    session.report({ type: 'warning', message });
  },
  completeRecord: (_, app, health) => Promise.resolve(completeRecord(app, health)),
};

/** They do not know which release a cron task has. */
const completeRecord = ({ name, record, spec }: AppState, jobs: ReadonlyMap<string, JobHealth>): App => ({
  ...record,
  Serving: record.Releases.find(({ Outcome }) => Outcome === 'deployed')?.Version ?? null,
  Domains: [...(spec?.domains ?? [])],
  CronTasks: Object.keys(spec?.cron ?? {}).map((Name) => {
    const isOff = jobs.has(name) && (jobs.get(cronId(name, Name))?.Status ?? 'stopped') === 'stopped';
    return { Name, Release: null, Paused: false, Problem: isOff ? 'it is not scheduled; deploy again' : '' };
  }),
});

/**
 * It starts over if the service changes meanwhile, so the last of several commands leaves all jobs on one release.
 * @returns whether the app has cron tasks
 */
async function syncCronTasks({ client, report }: Session, wanted: AppState): Promise<boolean> {
  const { name } = wanted;
  let jobs: readonly BatchJob[] = [];
  for (let index: number | undefined; ; ) {
    const app = await readAppState(client, wanted);
    const { job, spec } = app;
    if (job === undefined || spec === undefined || job.Stop || job.JobModifyIndex === index) return jobs.length > 0;
    index = job.JobModifyIndex;
    jobs = [];
    if (Object.keys(spec.cron).length > 0) {
      requireDerivable(job);
      jobs = cronJobsOf(spec, await sendHelper(client));
      await copyValues(
        client,
        app,
        spec.runtime.storedKeys,
        jobs.map(({ variable }) => variable),
      );
      for (const each of jobs) await registerPart(client, each);
    }
    for (const { ID: id, ParentID, Stop } of await listParts(client, name)) {
      if (ParentID !== '' || Stop || !id.startsWith(cronId(name, '')) || jobs.some((each) => each.id === id)) continue;
      await client.delete('/v1/job/{id}', { id });
      report({ type: 'notice', message: `Stopped the cron task ${id}, which this version does not have` });
    }
  }
}
