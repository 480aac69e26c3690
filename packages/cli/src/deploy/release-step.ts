import type { AllocationListStub, ApiClient, Job } from '@steppe/api';
import { sleep, SystemClock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { copyFrames } from '../alloc/frame-copy.js';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import type { Runtime } from './app-runtime.js';
import { awaitAllocation, explainFailure, hasEnded, hasStarted } from './batch-allocation.js';
import { releaseJob, type ShippedHelper } from './batch-jobs.js';
import { unlessMissing } from './deployed-job.js';
import { JobChanged, readPart, registerJob, requireRoom } from './register-job.js';
import { copyItems } from './stored-env.js';

interface ReleaseStep {
  readonly runtime: Runtime;
  readonly helper: ShippedHelper;
  readonly line: string;
  /** The modify index of the service when the command started. */
  readonly index: number;
}

/** The key of `meta` with a digest of the code, the values and the command. */
const RELEASE = 'steppe_deploy_release';
/** Makes a new version of the job for each attempt. */
const STARTED = 'steppe_deploy_started';
/** In this time, a command whose step has ended registers its service. */
const POLL_MS = 2_000;

const clock = new SystemClock();

/**
 * Runs the release step, unless it has succeeded for this release. All steps of an app are versions of one job, and a version
 * replaces only one that has ended, so no two run side by side.
 * @returns whether it has succeeded
 */
export async function runReleaseStep(client: ApiClient, step: ReleaseStep, io: CliIo): Promise<boolean> {
  const { runtime, helper, line, index } = step;
  const { id, variable, text } = releaseJob(runtime, helper, line);
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 32);
  for (let hasWaited = false; ; ) {
    const job = await readPart(client, runtime.name, id);
    const allocs = job === undefined ? [] : await client.get('/v1/job/{id}/allocations', { id });
    const isSame = job?.Meta?.[RELEASE] === digest;
    const isActive = job !== undefined && (job.Status !== 'dead' || !allocs.every(hasEnded));
    if (isSame && isActive && !job.Stop) return follow(client, job, io);
    if (isSame && allocs.some((each) => each.JobVersion === job.Version && hasSucceeded(each))) {
      io.writeOut('The release step has already succeeded for this release.\n');
      return true;
    }
    if (isActive && !hasWaited)
      io.writeError(`Waiting for the release step of another deployment. \`steppe job stop ${id}\` ends it.\n`);
    if (isActive || hasWaited) await sleep(clock, POLL_MS);
    hasWaited = isActive;
    if (isActive) continue;
    if (((await unlessMissing(client.get('/v1/job/{id}', { id: runtime.name })))?.JobModifyIndex ?? 0) !== index)
      throw new Error('The app has changed since this command started. Nothing was deployed; run it again.');
    const attempt = releaseJob(runtime, helper, line, { [RELEASE]: digest, [STARTED]: new Date().toISOString() });
    await requireRoom(client, attempt.text);
    await copyItems(client, runtime.name, runtime.storedKeys, [variable]);
    try {
      const { JobModifyIndex } = await registerJob(client, attempt.text, job?.JobModifyIndex ?? 0);
      const { Versions } = await client.get('/v1/job/{id}/versions', { id });
      const own = Versions?.find((each) => each.JobModifyIndex === JobModifyIndex);
      if (own !== undefined) return await follow(client, own, io);
    } catch (error) {
      if (!(error instanceof JobChanged)) throw error;
    }
  }
}

/** An allocation that somebody has stopped is complete too. */
const hasSucceeded = (alloc: AllocationListStub): boolean => {
  const events = alloc.TaskStates?.['app']?.Events ?? [];
  return alloc.ClientStatus === 'complete' && hasStarted(alloc) && !events.some(({ Type }) => Type === 'Killing');
};

async function follow(client: ApiClient, { ID: id, Version }: Job, io: CliIo): Promise<boolean> {
  const until = (test: (alloc: AllocationListStub) => boolean): Promise<AllocationListStub> =>
    awaitAllocation(client, id, (allocs) => allocs.find((each) => each.JobVersion === Version && test(each)), io);
  io.writeOut('==> Running the release step\n');
  const isOver = (alloc: AllocationListStub): boolean => hasEnded(alloc) || alloc.ClientStatus === 'unknown';
  const started = await until((each) => hasStarted(each) || isOver(each));
  const [ended, cutOff] = [new AbortController(), new AbortController()];
  const path = '/v1/client/fs/logs/{id}';
  const logs = (hasStarted(started) ? ['stdout', 'stderr'] : []).map((type) => ({ type, offset: 0 }));
  const copy = (log: (typeof logs)[number], isFollowed: boolean): Promise<void> => {
    const query = {
      id: started.ID,
      task: 'app',
      type: log.type,
      follow: `${isFollowed}`,
      origin: 'start',
      offset: `${log.offset}`,
    };
    const write = (bytes: Uint8Array): void => {
      log.offset += bytes.length;
      (log.type === 'stdout' ? io.writeOut : io.writeError)(bytes);
    };
    const ending = isFollowed ? { ended: ended.signal } : {};
    return copyFrames(client, { path, query, lines: undefined, write, signal: cutOff.signal, ...ending }, io);
  };
  // A stream can break, as when an agent restarts, so the rest is read at the end.
  const streams = logs.map((log) => copy(log, true).catch(() => undefined));
  const alloc = await until(isOver).finally(() => ended.abort());
  if (alloc.ClientStatus === 'unknown') cutOff.abort();
  await Promise.all(streams);
  await Promise.all(logs.map((log) => copy(log, false))).catch((error: unknown) =>
    io.writeError(`Warning: cannot read the output of the release step: ${oneLine(errorMessage(error))}\n`),
  );
  if (hasSucceeded(alloc)) return true;
  io.writeError(`\n${await describeEnd(client, alloc)} Nothing was rolled out.\n`);
  return false;
}

async function describeEnd(client: ApiClient, alloc: AllocationListStub): Promise<string> {
  if (alloc.ClientStatus === 'unknown')
    return 'The node of the release step does not answer, so the step may still run.';
  if (!hasStarted(alloc)) return `${await explainFailure(client, alloc)}\nThe release step could not start.`;
  const exit = alloc.TaskStates?.['app']?.Events?.findLast(({ Type }) => Type === 'Terminated');
  if (alloc.ClientStatus !== 'failed' || exit === undefined) return 'The release step was stopped.';
  return `The release step failed (${oneLine(exit.DisplayMessage)}).`;
}
