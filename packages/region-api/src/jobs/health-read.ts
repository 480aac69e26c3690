import type { ApiRequest } from '@steppe/http';
import type { StateRead } from '@steppe/region';
import { awaitHealth, type JobHealthCache, type StateReads } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import type { StateSnapshot } from '@steppe/state';
import { LIST_JOBS } from '../shared/permissions.js';
import { blockingReadOptions, readOptions } from '../shared/read-options.js';
import { resolveVisibleNamespaces } from '../shared/scheduling-reads.js';

export interface HealthDeps {
  readonly reads: StateReads;
  readonly health: JobHealthCache;
  readonly clock: Clock;
}

/** Brings the cache up to date, and for a blocking query waits until its answer has changed. */
export async function readHealth(
  request: ApiRequest,
  query: Parameters<typeof awaitHealth>[0],
  { reads, health: cache, clock }: HealthDeps,
): Promise<StateRead<StateSnapshot>> {
  await reads.readRows([], readOptions(request));
  await awaitHealth(query, blockingReadOptions(request), { cache, clock, slicer: REQUEST_SLICER });
  const index = query.indexNow();
  return { ...(await reads.readRows([], readOptions(request))), index };
}

/** Like {@link readHealth}, for the jobs that the caller may list. @param statuses - empty for all */
export async function readHealthList(
  request: ApiRequest,
  statuses: readonly string[],
  deps: HealthDeps,
): Promise<{ readonly read: StateRead<StateSnapshot>; readonly isVisible: (namespace: string) => boolean }> {
  const wasVisible = await resolveVisibleNamespaces(request, LIST_JOBS);
  const read = await readHealth(request, { indexNow: () => deps.health.listIndex(wasVisible, statuses) }, deps);
  // The caller's policies may have changed during the wait.
  return { read, isVisible: await resolveVisibleNamespaces(request, LIST_JOBS) };
}
