import type { App } from '@steppe/api';
import { parseRollback } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { messagesTo, watchUntil } from '#workstation';
import type { Session } from '../events.js';
import { cronJobsOf, type BatchJob } from '../jobs/batch-jobs.js';
import type { FullPlan } from '../plan/plan.js';
import { listParts } from '../record/app-parts.js';
import { CRON_PREFIX, partId } from '../record/deployed-job.js';
import { requireDerivable } from '../record/job-rights.js';
import { readAppState } from '../record/read-app.js';
import { sendHelper } from '../uploads/helper-files.js';
import type { Outcome } from './outcome.js';
import { registerPart } from './register-job.js';
import { copyValues } from './stored-env.js';

/** The leader needs a moment after the rollout. */
const FOLLOW_TIMEOUT_MS = 10_000;

/** Waits until the cron tasks have the release that serves, and warns of those that do not get it. */
export async function settleCronTasks(
  session: Session,
  { app, action }: FullPlan,
  { status, deployment }: Outcome,
): Promise<void> {
  const { client, report, signal } = session;
  const { name } = app;
  const warn = messagesTo(report, 'warning');
  if (!app.isRecorded) {
    const isAbandoned =
      status === 'cancelled' || (deployment !== undefined && parseRollback(deployment.StatusDescription) === undefined);
    if (!isAbandoned && (await syncCronTasks(session, name)) && status === 'pending')
      warn(
        'the cron tasks have the new release already, and keep it if its rollout is reverted; `steppe app status` shows that',
      );
    return;
  }
  if (status !== 'deployed') return;
  // Only a release replaces a cron job that somebody has edited.
  const behind = ({ CronTasks, Serving, Stopped }: App): App['CronTasks'] =>
    CronTasks.filter(
      ({ Release, Paused, Problem }) =>
        !Stopped &&
        !Paused &&
        (Problem !== '' || (Release !== Serving && (Release !== null || action.type === 'release'))),
    );
  const record = await withDeadline(
    { clock: new SystemClock(), timeoutMs: FOLLOW_TIMEOUT_MS, signals: [signal] },
    (limit) =>
      watchUntil(
        { ...session, signal: limit },
        (options) => client.watch('/v1/steppe/app/{name}', { name }, options),
        (each) => each.Releases[0]?.Outcome !== 'pending' && behind(each).every(({ Problem }) => Problem !== ''),
      ),
  ).catch(() => client.get('/v1/steppe/app/{name}', { name }, { signal }));
  for (const { Name, Problem } of behind(record))
    warn(`the cron task ${Name} lacks this release: ${Problem || 'the servers have not updated it yet'}`);
}

/**
 * Does for servers without records what their leader cannot. It starts over if the service changes meanwhile, so the last of several
 * commands leaves all jobs on one release.
 * @returns whether the app has cron tasks
 */
export async function syncCronTasks({ client, report }: Session, name: string): Promise<boolean> {
  let jobs: readonly BatchJob[] = [];
  for (let index: number | undefined; ; ) {
    const app = await readAppState(client, name);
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
      for (const each of jobs) await registerPart(client, name, each);
    }
    for (const { ID: id, ParentID, Stop } of await listParts(client, name)) {
      if (ParentID !== '' || Stop || !id.startsWith(partId(name, CRON_PREFIX)) || jobs.some((each) => each.id === id))
        continue;
      await client.delete('/v1/job/{id}', { id });
      report({ type: 'notice', message: `Stopped the cron task ${id}, which this version does not have` });
    }
  }
}
