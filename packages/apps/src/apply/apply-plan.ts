import type { ApiClient, Job, JobRegisterResponse } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { isDeepStrictEqual } from 'node:util';
import { messagesTo, sendUploads } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { requireFreeDomains } from '../ingress/domain-check.js';
import { cronJobsOf, NO_HELPER, type BatchJob } from '../jobs/batch-jobs.js';
import { planAppChange } from '../plan/plan-change.js';
import type { FullPlan, ReleaseAction } from '../plan/plan.js';
import type { AppState } from '../record/app-state.js';
import { sendHelper } from '../uploads/helper-files.js';
import { ensureVolumes } from '../volumes/app-volumes.js';
import { awaitEnd, awaitRollout } from './await-rollout.js';
import { compileModules } from './compile-modules.js';
import { settleCronTasks, syncCronTasks } from './cron-tasks.js';
import type { Outcome } from './outcome.js';
import { jobContent, planJob, registerJob, requireRoom, submitting } from './register-job.js';
import { runReleaseStep, stepJobsOf } from './release-step.js';
import { storeInitialValues, storeValues } from './stored-env.js';

interface Applying extends Session {
  readonly detach?: boolean | undefined;
  /** Who makes the change, besides the name of the token. */
  readonly author?: string | undefined;
}

/** One request submits the change. Nothing before it affects what serves, and the servers do all that follows it. */
export async function applyAppPlan(plan: FullPlan, session: Applying): Promise<Outcome> {
  const { app, action } = plan;
  session.signal?.throwIfAborted();
  await checkPlan(session, plan);
  if (action.type !== 'release' || action.build === undefined) return applyAction(plan, session);
  let build = await compileModules(session, action.build, action.spec.runtime);
  // The jobs name the compiled files by their digests. The first plan has judged the volumes.
  const replan = (): FullPlan =>
    build === action.build ? plan : planAppChange(app, { kind: 'code', build, newVolumes: true });
  let final = replan();
  if (final.action.type === 'release') {
    const { spec } = final.action;
    // The servers may refuse one, which should happen before anything has changed.
    for (const { text } of [...stepJobsOf(final.action), ...cronJobsOf(spec, build.helper)])
      await planJob(session.client, text);
    const mounts = await ensureVolumes(session, app, spec.runtime);
    if (!isDeepStrictEqual(mounts, build.volumes.mounts)) {
      build = { ...build, volumes: { ...build.volumes, mounts } };
      final = replan();
    }
  }
  const outcome = await applyAction(final, session);
  return build.caveats.length === 0 ? outcome : { ...outcome, warnings: [...new Set(build.caveats)] };
}

async function applyAction(plan: FullPlan, session: Applying): Promise<Outcome> {
  const { app, action, remark = '' } = plan;
  const { client, report, signal } = session;
  const { name } = app;
  let written: JobRegisterResponse;
  switch (action.type) {
    case 'none':
      if (!app.isRecorded) await syncCronTasks(session, name);
      return { status: 'stored', message: remark };
    case 'initial-values':
      await storeInitialValues(client, app, action);
      return { status: 'stored', message: remark };
    case 'start':
    case 'stop':
      written = await client.put(`/v1/steppe/app/{name}/${action.type}`, { name });
      break;
    case 'version':
      written = await registerJob(client, action.job, app.job?.JobModifyIndex ?? 0);
      break;
    case 'release': {
      const cronJobs = await prepareRelease(session, app, action);
      const failure = await runReleaseStep(session, app, action);
      if (failure !== undefined) return failure;
      signal?.throwIfAborted();
      written = await submitRelease(session, app, action, cronJobs);
    }
  }
  report({ type: 'submitted', evaluationId: written.EvalID, warnings: written.Warnings });
  const job = await readVersion(client, name, written);
  let outcome: Outcome = { status: 'pending', version: job.Version, message: `Version ${job.Version} is submitted.` };
  if (job.Stop) {
    if (action.type === 'stop' && session.detach !== true) await awaitEnd(session, name);
    const subject = action.type === 'release' && action.kind === 'values' ? 'values' : 'change';
    const message =
      action.type === 'stop' ? '`steppe app start` starts it again.' : `It gets the ${subject} when it starts again.`;
    outcome = { ...outcome, status: 'stored', message: `The app is stopped. ${message}` };
  } else if (session.detach !== true) outcome = await awaitRollout(session, job, written.EvalID);
  // The number of this version is that of no release.
  if (outcome.status === 'deployed' && action.type !== 'release')
    outcome = { ...outcome, message: 'The change is rolled out.' };
  await settleCronTasks(session, plan, outcome);
  return outcome;
}

/** Scaling in must work on a full cluster. */
const needsRoom = (job: Job, before: Job | undefined): boolean =>
  !job.Stop &&
  (job.Meta !== before?.Meta ||
    (job.TaskGroups ?? []).some(({ Count }, at) => (Count ?? 0) > (before?.TaskGroups?.[at]?.Count ?? 0)));

/** The checks that need nothing to be written first. @throws APP_NO_ROOM, APP_REFUSED */
export async function checkPlan({ client, report }: Session, { app, action }: FullPlan): Promise<void> {
  if (action.type === 'version' && needsRoom(action.job, app.job)) await requireRoom(client, action.job);
  // Servers with records refuse the domain of another app. A plan writes nothing.
  if (
    app.isRecorded &&
    action.type === 'release' &&
    action.spec.domains.some((domain) => app.spec?.domains.includes(domain) !== true)
  )
    await planJob(client, action.job);
  if (
    action.type === 'release' &&
    (action.build !== undefined || !isDeepStrictEqual(action.spec.domains, app.spec?.domains))
  )
    await requireFreeDomains(
      client,
      { ...app, domains: action.spec.domains, sticky: action.spec.settings.sticky },
      messagesTo(report, 'warning'),
    );
}

/** Sends what the jobs of a release need. @returns its cron jobs */
async function prepareRelease(session: Session, app: AppState, action: ReleaseAction): Promise<readonly BatchJob[]> {
  const { client } = session;
  const { spec, job, build } = action;
  const helper = build?.helper ?? (Object.keys(spec.cron).length === 0 ? NO_HELPER : await sendHelper(client));
  const cronJobs = cronJobsOf(spec, helper);
  const batch = [...stepJobsOf(action), ...cronJobs];
  if (build !== undefined) {
    if (!app.record.KeepStopped) await requireRoom(client, job);
    await sendUploads(session, build.uploads).catch(async (error: unknown) => {
      await build.forgetDigests();
      throw error;
    });
  }
  // The record lets `app destroy` find the values of a first deployment that gets no further.
  if (app.isRecorded && app.job === undefined) await client.put('/v1/steppe/app/{name}', { name: app.name }, {});
  await storeValues(client, app, action, batch);
  return cronJobs;
}

function submitRelease(
  { client, author = '' }: Applying,
  app: AppState,
  action: ReleaseAction,
  cronJobs: readonly BatchJob[],
): Promise<JobRegisterResponse> {
  const { name } = app;
  const { job, spec, kind, revertOf, build } = action;
  const JobModifyIndex = app.job?.JobModifyIndex ?? 0;
  if (app.isRecorded) {
    const CronJobs = cronJobs.map(({ text }) => jobContent(text).Job);
    const facts = {
      Kind: kind,
      Author: author,
      Commit: build?.commit ?? '',
      ...(revertOf !== undefined && { RevertOf: revertOf }),
    };
    return submitting(
      client.put(
        '/v1/steppe/app/{name}/releases',
        { name },
        { ...jobContent(job), ...facts, JobModifyIndex, CronJobs, Spec: spec },
      ),
    );
  }
  if (revertOf === undefined || revertOf === app.job?.Version) return registerJob(client, job, JobModifyIndex);
  const request = { JobID: name, JobVersion: revertOf, EnforcePriorVersion: app.job?.Version ?? 0 };
  return submitting(client.put('/v1/job/{id}/revert', { id: name }, request));
}

async function readVersion(client: ApiClient, id: string, written: JobRegisterResponse): Promise<Job> {
  const history = await unlessMissing(client.get('/v1/job/{id}/versions', { id }));
  const job = history?.Versions?.find(({ JobModifyIndex }) => JobModifyIndex <= written.JobModifyIndex);
  if (job === undefined) throw appError('APP_CHANGED', `The job "${id}" has been purged.`);
  return job;
}
