import type { ApiClient, Job, JobInput, JobRegisterResponse } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { isSteppeError } from '@steppe/values';
import { checkOptions } from '@steppe/values/internal';
import { isDeepStrictEqual } from 'node:util';
import { messagesTo, sendUploads } from '#workstation';
import { requireResultOf, SESSION_OPTIONS, sessionOf } from '../arguments.js';
import { hasFaultyHelper, withHelper } from '../earlier/helper-version.js';
import { encodeSpec } from '../earlier/stored-spec.js';
import { appError } from '../errors.js';
import type { AppEvent, Session } from '../events.js';
import { routeWarnings, takeoverWarnings } from '../ingress/domain-check.js';
import { cronJobsOf, NO_HELPER, type BatchJob } from '../jobs/batch-jobs.js';
import { withSource } from '../jobs/job-source.js';
import { kindOf } from '../plan/describe-changes.js';
import type { FullPlan, Plan, ReleaseAction } from '../plan/plan.js';
import { releaseOf } from '../plan/spec-of-build.js';
import type { ProjectBuild } from '../project/project-build.js';
import { readRecord, updateRecord } from '../record/app-record.js';
import { changedError, type AppState } from '../record/app-state.js';
import { TERMS } from '../terms.js';
import { sendHelper } from '../uploads/helper-files.js';
import { ensureVolumes } from '../volumes/app-volumes.js';
import { awaitCronTasks } from './await-cron-tasks.js';
import { awaitEnd, awaitRollout } from './await-rollout.js';
import { compileModules } from './compile-modules.js';
import type { Outcome } from './outcome.js';
import { planAgain } from './plan-again.js';
import { planJob, registerJob, requireRoom, submitting } from './register-job.js';
import { runReleaseStep, stepJobsOf } from './release-step.js';
import { storeInitialValues, storeValues } from './stored-env.js';

export interface ApplyOptions {
  /** Whether to return as soon as the servers have accepted the change. */
  readonly detach?: boolean | undefined;
  /** The author of the release, which is recorded beside the name of the token. */
  readonly author?: string | undefined;
  readonly onEvent?: ((event: AppEvent) => void) | undefined;
  /**
   * Enables replanning. If another change came first, the deployment is planned again without a new build, unless it
   * would undo that change. The function gets each new plan before it is applied, and can throw to prevent that.
   */
  readonly onReplan?: ((plan: Plan) => void) | undefined;
  /** Stops waiting for the rollout. The servers still finish a change that they have accepted. */
  readonly signal?: AbortSignal | undefined;
}

const MAX_REPLANS = 3;

type Applying = Session & Pick<ApplyOptions, 'author' | 'detach'>;

/**
 * Applies a plan, and follows its rollout. A single request submits the change. Nothing before that request affects the
 * running app, and the servers do everything after it.
 * @throws APP_CHANGED if the app has changed since it was read, and `onReplan` is missing or a new plan is not possible
 */
export async function applyPlan(client: ApiClient, plan: Plan, options: ApplyOptions = {}): Promise<Outcome> {
  checkOptions('applyPlan', options, { detach: 'boolean', author: 'string', onReplan: 'function', ...SESSION_OPTIONS });
  let full = requireResultOf<FullPlan>(plan, 'action', 'planChange');
  const { onReplan } = options;
  const session = { ...options, ...sessionOf(client, full.app, options) };
  for (let replans = 0; ; replans += 1) {
    let mayReplan = onReplan !== undefined && replans < MAX_REPLANS;
    const report = (event: AppEvent): void => {
      if (event.type === 'submitted') mayReplan = false;
      session.report(event);
    };
    try {
      return await applyOnce({ ...session, report }, full);
    } catch (error) {
      const next = mayReplan && isSteppeError(error, 'APP_CHANGED') ? await planAgain(session, full) : undefined;
      if (next === undefined) throw error;
      onReplan?.(next);
      full = next;
    }
  }
}

async function applyOnce(session: Applying, full: FullPlan): Promise<Outcome> {
  const { app, action } = full;
  session.signal?.throwIfAborted();
  await checkPlan(session, full);
  if (action.type !== 'release') return applyAction(full, session);
  const completed = await completeRelease(session, app, action);
  const outcome = await applyAction({ ...full, action: completed }, session);
  const caveats = completed.build?.caveats ?? [];
  return caveats.length === 0 ? outcome : { ...outcome, warnings: [...new Set(caveats)] };
}

/**
 * Runs the checks of a plan that are possible before anything is written.
 * @throws APP_NO_ROOM, APP_REFUSED
 */
export async function checkPlan(
  { client, report }: Session,
  { app, action, unconfirmedRevert }: FullPlan,
): Promise<void> {
  if (unconfirmedRevert !== undefined) throw appError('APP_REFUSED', unconfirmedRevert);
  if (action.type === 'version' && action.needsRoom) await requireRoomFor(client, app, action.job);
  if (action.type !== 'release') return;
  const { domains, settings } = action.spec;
  const warn = messagesTo(report, 'warning');
  // The job is planned on the servers, because they refuse a domain that belongs to another app.
  if (domains.some((domain) => app.spec?.domains.includes(domain) !== true)) await planJob(client, action.job);
  if (action.build !== undefined || !isDeepStrictEqual(domains, app.spec?.domains))
    (await routeWarnings(client, { ...app, domains, sticky: settings.sticky })).forEach(warn);
  (await takeoverWarnings(client, app, action.spec)).forEach(warn);
}

const requireRoomFor = (client: ApiClient, { caller }: AppState, job: JobInput): Promise<void> =>
  requireRoom(client, job, TERMS[caller].setting('canary', false));

/**
 * Fills in what a plan cannot know: the digests of the current helper and of the modules that a node compiles, and the
 * names of new volumes.
 */
async function completeRelease(session: Session, app: AppState, action: ReleaseAction): Promise<ReleaseAction> {
  if (action.build === undefined)
    return hasFaultyHelper(action.job) ? withHelper(action, await sendHelper(session.client)) : action;
  const { runtime } = action.spec;
  const withBuild = (build: ProjectBuild): ReleaseAction => {
    const { spec, job } = releaseOf(build, runtime.storedKeys);
    return { ...action, build, spec, job, kind: kindOf(app.spec, spec) };
  };
  const build = await compileModules(session, action.build, runtime);
  const compiled = withBuild(build);
  // The batch jobs are planned first, so that the servers refuse an invalid one before anything has changed.
  for (const { job } of [...stepJobsOf(compiled), ...cronJobsOf(compiled.spec, build.helper)])
    await planJob(session.client, job);
  const mounts = await ensureVolumes(session, app, compiled.spec.runtime);
  return withBuild({ ...build, volumes: { ...build.volumes, mounts } });
}

async function applyAction(plan: FullPlan, session: Applying): Promise<Outcome> {
  const { app, action, remark = '' } = plan;
  const { client, report, signal } = session;
  const settle = async (outcome: Outcome): Promise<Outcome> => {
    await awaitCronTasks(session, plan, outcome);
    return outcome;
  };
  let written: JobRegisterResponse;
  switch (action.type) {
    case 'none':
      return settle({ status: 'stored', message: remark });
    case 'initial-values':
      await storeInitialValues(client, app, action);
      return { status: 'stored', message: remark };
    case 'start':
    case 'stop':
      written = await client.put(`/v1/steppe/app/{name}/${action.type}`, { name: app.name });
      break;
    case 'version':
      written = await registerJob(client, { Job: action.job }, app.job?.JobModifyIndex ?? 0, app.caller);
      break;
    case 'release': {
      const cronJobs = await prepareRelease(session, app, action);
      const failure = await runReleaseStep(session, app, action);
      if (failure !== undefined) return failure;
      await requireSameInitialValues(client, app);
      signal?.throwIfAborted();
      written = await submitRelease(session, app, action, cronJobs);
    }
  }
  report({ type: 'submitted', evaluationId: written.EvalID, warnings: written.Warnings });
  return settle(await follow(session, plan, written));
}

function submitRelease(
  { client, author = '' }: Applying,
  app: AppState,
  { spec, job, kind, revertOf, keepsValues, build }: ReleaseAction,
  cronJobs: readonly BatchJob[],
): Promise<JobRegisterResponse> {
  const release = {
    ...(build === undefined ? { Job: job } : withSource(job)),
    Kind: kind,
    Author: author,
    Commit: build?.commit ?? '',
    ...(revertOf !== undefined && { RevertOf: revertOf, RevertValues: keepsValues !== true }),
    JobModifyIndex: app.job?.JobModifyIndex ?? 0,
    CronJobs: cronJobs.map((each) => each.job),
    Spec: encodeSpec(spec, job),
  };
  return submitting(client.put('/v1/steppe/app/{name}/releases', { name: app.name }, release), app.caller);
}

/**
 * Checks that the values of an undeployed app have not changed. No job holds them yet, so no job index guards them.
 * @throws APP_CHANGED
 */
async function requireSameInitialValues(client: ApiClient, app: AppState): Promise<void> {
  const record = app.job === undefined ? await readRecord(client, app) : undefined;
  if (record?.Releases.length === 0 && !isDeepStrictEqual(record.InitialValues, app.record.InitialValues))
    throw changedError(app, 'it has other values');
}

async function follow(session: Applying, { app, action }: FullPlan, written: JobRegisterResponse): Promise<Outcome> {
  const job = await readVersion(session.client, app.name, written);
  const { Version: version } = job;
  if (job.Stop) {
    if (action.type === 'stop' && session.detach !== true) await awaitEnd(session, app.name);
    const subject = action.type === 'release' && action.kind === 'values' ? 'values' : 'change';
    const next =
      action.type === 'stop' ? '`steppe app start` starts it again.' : `It gets the ${subject} when it starts again.`;
    return { status: 'stored', version, message: `The app is stopped. ${next}` };
  }
  if (session.detach === true) return { status: 'pending', version, message: `Version ${version} is submitted.` };
  const outcome = await awaitRollout(session, app, job, written.EvalID);
  // The message omits the version, because only the version of a release means something to the user.
  if (outcome.status !== 'deployed' || action.type === 'release') return outcome;
  return { ...outcome, message: 'The change is rolled out.' };
}

/**
 * Sends the uploads and values that the jobs of a release need.
 * @returns the release's cron jobs
 */
async function prepareRelease(session: Session, app: AppState, action: ReleaseAction): Promise<readonly BatchJob[]> {
  const { client } = session;
  const { spec, job, build } = action;
  const helper = build?.helper ?? (Object.keys(spec.cron).length === 0 ? NO_HELPER : await sendHelper(client));
  const cronJobs = cronJobsOf(spec, helper);
  if (build !== undefined) {
    if (!app.record.KeepStopped) await requireRoomFor(client, app, job);
    await sendUploads(session, build.uploads).catch(async (error: unknown) => {
      await build.forgetDigests();
      throw error;
    });
  }
  // The record is created first, so that `app destroy` finds the values of a first deployment that fails later.
  if (app.job === undefined) await updateRecord(client, app, {});
  await storeValues(client, app, action, [...stepJobsOf(action), ...cronJobs]);
  return cronJobs;
}

async function readVersion(client: ApiClient, id: string, written: JobRegisterResponse): Promise<Job> {
  const history = await unlessMissing(client.get('/v1/job/{id}/versions', { id }));
  const job = history?.Versions?.find(({ JobModifyIndex }) => JobModifyIndex <= written.JobModifyIndex);
  if (job === undefined) throw appError('APP_CHANGED', `The job "${id}" has been purged.`);
  return job;
}
