import type { Allocation } from '@steppe/domain';
import { jobOfAllocation } from '@steppe/region/internal';
import { JOB_VERSIONS, JOBS, type StateReader, type WatchTarget } from '@steppe/state';
import { jobKey, jobVersionKey } from '@steppe/state/internal';
import { ofJob } from '../shared/watch-targets.js';

/** The jobs that `fullAllocation` includes: each allocation's version, or the current job once that is gone. */
export function includedJobs(reader: StateReader, allocations: Iterable<Allocation>): readonly WatchTarget[] {
  const targets = new Map<string, readonly WatchTarget[]>();
  for (const allocation of allocations) {
    const key = { namespace: allocation.namespace, id: allocation.jobId };
    const version = `${jobKey(key)} ${allocation.jobModifyIndex}`;
    if (targets.has(version)) continue;
    const job = jobOfAllocation(reader, allocation);
    targets.set(
      version,
      job?.jobModifyIndex === allocation.jobModifyIndex
        ? [{ table: JOB_VERSIONS, key: jobVersionKey(key, job.version) }]
        : [{ table: JOBS, key: jobKey(key) }, ofJob({ table: JOB_VERSIONS }, key)],
    );
  }
  return [...targets.values()].flat();
}
