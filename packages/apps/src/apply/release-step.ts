import type { AllocationListStub, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { errorMessage, isSteppeError } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { releaseJob, type BatchJob } from '../jobs/batch-jobs.js';
import type { ReleaseAction } from '../plan/plan.js';
import { stepDigest, stepLine } from '../plan/step-identity.js';
import type { AppState } from '../record/app-state.js';
import { META, partId } from '../record/deployed-job.js';
import { awaitAllocation, hasEnded, hasStarted, hasSucceeded } from './batch-allocation.js';
import type { Outcome } from './outcome.js';
import { readPart, registerJob, requireRoom } from './register-job.js';

/** Makes a new version of the job for each attempt. */
const STARTED = 'steppe_deploy_started';
/** In this time, a command whose step has ended registers its service. */
const POLL_MS = 2_000;

const clock = new SystemClock();

/** The job of the step, if the release has one. */
export const stepJobsOf = ({ spec, build }: ReleaseAction): readonly BatchJob[] =>
  build === undefined || stepLine(build) === '' ? [] : [releaseJob(spec.runtime, build.helper, stepLine(build))];

/**
 * Runs the pre-deploy step, unless it has succeeded for this release. All steps of an app are versions of one job, and a version
 * replaces only one that has ended, so no two run side by side.
 * @returns `undefined` unless it has failed
 */
export async function runReleaseStep(
  session: Session,
  app: AppState,
  { spec: { runtime }, build, runsStep }: ReleaseAction,
): Promise<Outcome | undefined> {
  const { client, report, signal } = session;
  if (build === undefined) return undefined;
  const [line, id] = [stepLine(build), partId(app.name, 'release')];
  if (line === '') return undefined;
  // Its volumes may be new.
  const record = app.isRecorded
    ? await unlessMissing(client.get('/v1/steppe/app/{name}', { name: app.name }))
    : undefined;
  const digest = stepDigest(line, runtime, record?.Volumes ?? []);
  for (let hasWaited = false; ; ) {
    const job = await readPart(client, runtime.name, id);
    const allocs = job === undefined ? [] : await client.get('/v1/job/{id}/allocations', { id });
    const isSame = job?.Meta?.[META.step] === digest;
    const isActive = job !== undefined && (job.Status !== 'dead' || !allocs.every(hasEnded));
    if (isSame && isActive && !job.Stop) return follow(session, job);
    const isDone = isSame && allocs.some((each) => each.JobVersion === job.Version && hasSucceeded(each));
    if (isDone || (!isActive && runsStep === false)) {
      report({ type: 'step', state: 'skipped' });
      return undefined;
    }
    if (isActive && !hasWaited)
      report({
        type: 'notice',
        message: `Waiting for the pre-deploy step of another deployment. \`steppe job stop ${id}\` ends it.`,
      });
    if (isActive || hasWaited) await sleep(clock, POLL_MS, signal && { signal });
    hasWaited = isActive;
    if (isActive) continue;
    if ((await unlessMissing(client.get('/v1/job/{id}', { id: app.name })))?.JobModifyIndex !== app.job?.JobModifyIndex)
      throw appError(
        'APP_CHANGED',
        'The app has changed since this command started. Nothing was deployed; run it again.',
      );
    const attempt = releaseJob(runtime, build.helper, line, {
      [META.step]: digest,
      [STARTED]: new Date().toISOString(),
    });
    await requireRoom(client, attempt.text);
    signal?.throwIfAborted();
    try {
      const { JobModifyIndex } = await registerJob(client, attempt.text, job?.JobModifyIndex ?? 0);
      const { Versions } = await client.get('/v1/job/{id}/versions', { id });
      const own = Versions?.find((each) => each.JobModifyIndex === JobModifyIndex);
      if (own !== undefined) return await follow(session, own);
    } catch (error) {
      if (!isSteppeError(error, 'APP_CHANGED')) throw error;
    }
  }
}

async function follow(session: Session, { ID: id, Version }: Job): Promise<Outcome | undefined> {
  const { client, report } = session;
  const until = (test: (alloc: AllocationListStub) => boolean): Promise<AllocationListStub> =>
    awaitAllocation(session, id, (allocs) => allocs.find((each) => each.JobVersion === Version && test(each)));
  report({ type: 'step', state: 'started' });
  const isOver = (alloc: AllocationListStub): boolean => hasEnded(alloc) || alloc.ClientStatus === 'unknown';
  const started = await until((each) => hasStarted(each) || isOver(each));
  const logs = (hasStarted(started) ? (['stdout', 'stderr'] as const) : []).map((type) => ({ type, offset: 0 }));
  const copy = async (
    log: (typeof logs)[number],
    isFollowed: boolean,
    signal: AbortSignal | undefined,
  ): Promise<void> => {
    const query = { id: started.ID, task: 'app', ...log, follow: isFollowed, origin: 'start' } as const;
    for await (const { Data } of client.stream('/v1/client/fs/logs/{id}', query, { signal })) {
      const bytes = Buffer.from(Data ?? '', 'base64');
      log.offset += bytes.length;
      if (bytes.length > 0) report({ type: 'step-output', stream: log.type, bytes });
    }
  };
  // A stream can break, as when an agent restarts, so the rest is read at the end.
  const ended = new AbortController();
  const streams = logs.map((log) => copy(log, true, ended.signal).catch(() => undefined));
  const allocation = await until(isOver).finally(() => ended.abort());
  await Promise.all(streams);
  await Promise.all(
    allocation.ClientStatus === 'unknown' ? [] : logs.map((log) => copy(log, false, session.signal)),
  ).catch((error: unknown) =>
    report({ type: 'warning', message: `cannot read the output of the pre-deploy step: ${errorMessage(error)}` }),
  );
  if (hasSucceeded(allocation)) return undefined;
  return {
    status: 'failed',
    message: `${describeEnd(allocation)} Nothing was rolled out.`,
    ...(!hasStarted(allocation) && { allocation }),
  };
}

function describeEnd(alloc: AllocationListStub): string {
  if (alloc.ClientStatus === 'unknown')
    return 'The node of the pre-deploy step does not answer, so the step may still run.';
  if (!hasStarted(alloc)) return 'The pre-deploy step could not start.';
  const exit = alloc.TaskStates?.['app']?.Events?.findLast(({ Type }) => Type === 'Terminated');
  if (alloc.ClientStatus !== 'failed' || exit === undefined) return 'The pre-deploy step was stopped.';
  return `The pre-deploy step failed (${oneLine(exit.DisplayMessage)}).`;
}
