import type { DrainStrategy } from '@steppe/api';
import type { AllocationCounts } from './allocation-counts.js';

export interface DrainProgress {
  /** Allocations that have stopped since the drain started. */
  readonly stopped: number;
  /** Allocations that must still stop, by how they leave. */
  readonly remaining: Readonly<Record<'service' | 'batch' | 'system', number>>;
}

/** How far the drain of a node with these allocations is. */
export function drainProgress(
  { IgnoreSystemJobs }: Pick<DrainStrategy, 'IgnoreSystemJobs'>,
  allocations: AllocationCounts,
): DrainProgress {
  const remaining = { service: 0, batch: 0, system: 0 };
  let stopped = 0;
  for (const { ClientStatus, JobType, Count, DuringDrain } of allocations) {
    const kind = JobType === 'system' || JobType === 'service' ? JobType : 'batch';
    if (kind === 'system' && IgnoreSystemJobs) continue;
    if (!['complete', 'failed', 'lost'].includes(ClientStatus)) remaining[kind] += Count;
    else stopped += DuringDrain;
  }
  return { stopped, remaining };
}
