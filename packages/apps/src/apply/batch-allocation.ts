import type { AllocationListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { withSignals } from '@steppe/runtime/internal';
import { keepWatching, messagesTo } from '#workstation';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { APP_TASK } from '../jobs/app-runtime.js';

export const hasEnded = ({ ClientStatus }: Pick<AllocationListStub, 'ClientStatus'>): boolean =>
  ['complete', 'failed', 'lost'].includes(ClientStatus);

export const hasStarted = ({ TaskStates }: AllocationListStub): boolean =>
  TaskStates?.[APP_TASK]?.Events?.some(({ Type }) => Type === 'Started') === true;

/** An allocation that somebody has stopped is complete too. */
export const hasSucceeded = (alloc: AllocationListStub): boolean => {
  const events = alloc.TaskStates?.[APP_TASK]?.Events ?? [];
  return alloc.ClientStatus === 'complete' && hasStarted(alloc) && !events.some(({ Type }) => Type === 'Killing');
};

/**
 * Watches the allocations of a job, across changes of the leader, until `find` returns one.
 * @throws APP_REFUSED if the job is stopped or purged, and has no allocation left that could become that one
 */
export async function awaitAllocation(
  { client, report, signal }: Session,
  id: string,
  find: (allocs: readonly AllocationListStub[]) => AllocationListStub | undefined,
): Promise<AllocationListStub> {
  const say = messagesTo(report, 'notice');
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
    if (isBlocked && !hasWaited) say(`Waiting for room. \`steppe job status ${id}\` shows the cause.`);
    hasWaited ||= isBlocked;
  };
  await withSignals([signal, stop.signal], (either) =>
    Promise.race([
      keepWatching((options) => client.watch('/v1/job/{id}/allocations', { id }, options), look, {
        say,
        signal: either,
      }),
      // An outage is reported once.
      keepWatching(watchEvaluations, noteBlocked, { say: () => undefined, signal: either }),
    ]),
  )
    .catch((error: unknown) => {
      if (found === undefined) throw error;
    })
    .finally(() => stop.abort());
  if (found === undefined) throw appError('APP_REFUSED', `The job "${id}" was stopped before it had run.`);
  return found;
}
