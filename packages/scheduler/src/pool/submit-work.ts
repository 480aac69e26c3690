import { Deferred } from '@steppe/runtime';
import { ON_ACCEPTED, type ItemOptions, type WorkOptions } from './options.js';
import type { WorkPool } from './work-pool.js';

/**
 * Like `pool.run`, but waits for room if the pool has `maxPending` unfinished items. Producers get in by their order of arrival.
 * Resolves once the item is accepted, with the promise of its result. Until then, it rejects with the reason of the signal,
 * or with WORK_POOL_CLOSED.
 */
export async function submitWork<Payload, Result>(
  pool: WorkPool<Payload, Result>,
  payload: NoInfer<Payload>,
  options?: WorkOptions,
): Promise<{ readonly result: Promise<Result> }> {
  const accepted = new Deferred<void>();
  const waiting: ItemOptions = { ...options, [ON_ACCEPTED]: () => accepted.resolve() };
  const running = pool.run(payload, waiting);
  await Promise.race([accepted.promise, running]);
  // The race has handled `running`. A failure that the caller ignores must still be reported, as with `run`.
  return { result: running.then((result) => result) };
}
