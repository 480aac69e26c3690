import type { AllocationListStub, ApiClient } from '@steppe/api';
import { failuresOf } from '../alloc/causes/failure.js';
import { buildFailureTexts } from '../alloc/causes/failure-text.js';
import type { CliIo } from '../shared/cli-io.js';
import { keepWatching } from '../shared/keep-watching.js';

export const hasEnded = ({ ClientStatus }: AllocationListStub): boolean =>
  ['complete', 'failed', 'lost'].includes(ClientStatus);

export const hasStarted = ({ TaskStates }: AllocationListStub): boolean =>
  TaskStates?.['app']?.Events?.some(({ Type }) => Type === 'Started') === true;

/** Watches the allocations of a job, across changes of the leader, until `find` returns one. */
export async function awaitAllocation(
  client: ApiClient,
  id: string,
  find: (allocs: readonly AllocationListStub[]) => AllocationListStub | undefined,
  io: CliIo,
): Promise<AllocationListStub> {
  const stop = new AbortController();
  let found: AllocationListStub | undefined;
  await keepWatching(
    (options) => client.watch('/v1/job/{id}/allocations', { id }, options),
    (allocs) => {
      found ??= find(allocs);
      if (found !== undefined) stop.abort();
    },
    { io, signal: stop.signal },
  ).catch((error: unknown) => {
    if (found === undefined) throw error;
  });
  if (found === undefined) throw new Error(`The job "${id}" is gone.`);
  return found;
}

/** Why a task has not started. */
export const explainFailure = (client: ApiClient, alloc: AllocationListStub): Promise<string> =>
  buildFailureTexts(client, failuresOf([alloc], Date.now()), { isVerbose: false });
