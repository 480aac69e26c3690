import type { AllocationListStub, ApiClient } from '@steppe/api';
import { failuresOf } from '../alloc/causes/failure.js';
import { buildFailureTexts } from '../alloc/causes/failure-text.js';
import type { CliIo } from '../shared/cli-io.js';
import { keepWatching } from '../shared/keep-watching.js';
import { unlessMissing } from './deployed-job.js';

export const hasEnded = ({ ClientStatus }: AllocationListStub): boolean =>
  ['complete', 'failed', 'lost'].includes(ClientStatus);

export const hasStarted = ({ TaskStates }: AllocationListStub): boolean =>
  TaskStates?.['app']?.Events?.some(({ Type }) => Type === 'Started') === true;

/**
 * Watches the allocations of a job, across changes of the leader, until `find` returns one.
 * @throws an `Error` if the job is stopped or purged, and has no allocation left that could become that one
 */
export async function awaitAllocation(
  client: ApiClient,
  id: string,
  find: (allocs: readonly AllocationListStub[]) => AllocationListStub | undefined,
  io: CliIo,
): Promise<AllocationListStub> {
  const stop = new AbortController();
  let found: AllocationListStub | undefined;
  const look = (allocs: readonly AllocationListStub[]): void => {
    found ??= find(allocs);
    if (found !== undefined) stop.abort();
  };
  let hasWaited = false;
  // Without an allocation, only the evaluations change when the job is blocked or stopped.
  async function* watchEvaluations(options: { readonly signal: AbortSignal }): AsyncIterable<boolean> {
    for await (const evaluations of client.watch('/v1/job/{id}/evaluations', { id }, options)) {
      const job = await unlessMissing(client.get('/v1/job/{id}', { id }, options));
      if (job?.Stop === false) yield evaluations.some(({ Status }) => Status === 'blocked');
      else {
        const allocs = await client.get('/v1/job/{id}/allocations', { id }, options);
        look(allocs);
        if (allocs.every(hasEnded)) return;
      }
    }
  }
  const noteBlocked = (isBlocked: boolean): void => {
    if (isBlocked && !hasWaited) io.writeError(`Waiting for room. \`steppe job status ${id}\` shows the cause.\n`);
    hasWaited ||= isBlocked;
  };
  const context = { io, signal: stop.signal };
  await Promise.race([
    keepWatching((options) => client.watch('/v1/job/{id}/allocations', { id }, options), look, context),
    // An outage is reported once.
    keepWatching(watchEvaluations, noteBlocked, { ...context, io: { ...io, writeError: () => undefined } }),
  ])
    .catch((error: unknown) => {
      if (found === undefined) throw error;
    })
    .finally(() => stop.abort());
  if (found === undefined) throw new Error(`The job "${id}" was stopped before it had run.`);
  return found;
}

/** Why a task has not started. */
export const explainFailure = (client: ApiClient, alloc: AllocationListStub): Promise<string> =>
  buildFailureTexts(client, failuresOf([alloc], Date.now()), { isVerbose: false });
