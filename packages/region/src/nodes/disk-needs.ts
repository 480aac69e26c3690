import type { Allocation } from '@steppe/domain';
import type { DiskDemand } from '@steppe/domain/internal';
import { diskDemand } from '@steppe/scheduler/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { readJob } from '../scheduling/job-rows.js';
import { isJobUnreadable } from '../unreadable/unreadable-rows.js';

/** Whether a replacement needs the disk of an allocation. If the job is unreadable, the disk is kept to be safe. */
export function diskDemandOf(reader: StateReader, source: Allocation, nowMs: number): DiskDemand | undefined {
  const key = { namespace: source.namespace, id: source.jobId };
  if (isJobUnreadable(reader, key)) return 'reserved';
  return diskDemand(source, { job: readJob(reader, key), allocation: (id) => reader.get(ALLOCATIONS, id), nowMs });
}
