import type { AllocationListStub, Job } from '@steppe/api';
import { APP_META, stepId } from '@steppe/domain/apps/internal';
import { TIME_LIMIT } from '@steppe/domain/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { APP_TASK } from '../jobs/app-runtime.js';
import { releaseJob, type BatchJob } from '../jobs/batch-jobs.js';
import type { ReleaseAction } from '../plan/plan.js';
import { needsStep, stepDigest, stepLine } from '../plan/step-identity.js';
import { readRecord } from '../record/app-record.js';
import type { AppState } from '../record/app-state.js';
import { readJob } from '../record/deployed-job.js';
import { TERMS } from '../terms.js';
import { awaitAllocation, hasEnded, hasStarted, hasSucceeded } from './batch-allocation.js';
import type { Outcome } from './outcome.js';
import { readPart, registerAttempt, requireRoom } from './register-job.js';

/** The polling interval, which gives another command whose step has ended the time to register its service. */
const POLL_MS = 2_000;

const clock = new SystemClock();

/** Returns the job of the pre-deploy step, if the release has one. */
export const stepJobsOf = ({ spec, build }: ReleaseAction): readonly BatchJob[] =>
  build === undefined || stepLine(build) === ''
    ? []
    : [releaseJob(spec.runtime, build.helper, { line: stepLine(build), timeout: build.commands.releaseTimeout })];

/**
 * Runs the pre-deploy step, unless it has succeeded for this release. All steps of an app are versions of one job, and a version
 * replaces only one that has ended, so no two run side by side.
 * @returns `undefined` unless it has failed
 */
export async function runReleaseStep(
  session: Session,
  app: AppState,
  { spec, build }: ReleaseAction,
): Promise<Outcome | undefined> {
  const { client, report, signal } = session;
  const { runtime } = spec;
  const { since, again } = TERMS[app.caller];
  if (build === undefined) return undefined;
  const [line, id] = [stepLine(build), stepId(app.name)];
  if (line === '') return undefined;
  // The record is read again, because the app's volumes may just have been created.
  const record = await readRecord(client, app);
  const digest = stepDigest(line, runtime, record?.Volumes ?? []);
  for (let hasWaited = false; ; ) {
    const job = await readPart(client, id);
    const allocs = job === undefined ? [] : await client.get('/v1/job/{id}/allocations', { id });
    const isSame = job?.Meta?.[APP_META.step] === digest;
    const isActive = job !== undefined && (job.Status !== 'dead' || !allocs.every(hasEnded));
    if (isSame && isActive && !job.Stop) return follow(session, job);
    const isDone = isSame && allocs.some((each) => each.JobVersion === job.Version && hasSucceeded(each));
    if (isDone || (!isActive && !needsStep(app, spec, build))) {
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
    if ((await readJob(client, app.name))?.JobModifyIndex !== app.job?.JobModifyIndex)
      throw appError('APP_CHANGED', `The app has changed ${since}. Nothing was deployed; ${again}.`);
    const attempt = releaseJob(runtime, build.helper, {
      line,
      timeout: build.commands.releaseTimeout,
      meta: { [APP_META.step]: digest, [APP_META.started]: new Date().toISOString() },
    });
    await requireRoom(client, attempt.job);
    signal?.throwIfAborted();
    const own = await registerAttempt(client, attempt, job);
    if (own !== undefined) return follow(session, own);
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
    const query = { id: started.ID, task: APP_TASK, ...log, follow: isFollowed, origin: 'start' } as const;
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
  if (alloc.ClientDescription.includes(TIME_LIMIT))
    return 'The pre-deploy step was stopped, because it took longer than its "releaseTimeout".';
  if (!hasStarted(alloc)) return 'The pre-deploy step could not start.';
  const exit = alloc.TaskStates?.[APP_TASK]?.Events?.findLast(({ Type }) => Type === 'Terminated');
  if (alloc.ClientStatus !== 'failed' || exit === undefined) return 'The pre-deploy step was stopped.';
  return `The pre-deploy step failed (${oneLine(exit.DisplayMessage)}).`;
}
