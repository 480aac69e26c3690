import type { Allocation, DrainStrategy } from '@steppe/api';

type Drained = Pick<Allocation, 'ClientStatus' | 'JobType' | 'ModifyTime'>;

export interface DrainProgress {
  /** Allocations that have stopped since the drain started. */
  readonly stopped: number;
  /** Allocations that must still stop, by how they leave. */
  readonly remaining: Readonly<Record<'service' | 'batch' | 'system', number>>;
}

const NS_PER_MS = 1e6;

/** How far the drain of a node with these allocations is. */
export function drainProgress(
  { StartedAt, IgnoreSystemJobs }: Pick<DrainStrategy, 'StartedAt' | 'IgnoreSystemJobs'>,
  allocations: readonly Drained[],
): DrainProgress {
  const remaining = { service: 0, batch: 0, system: 0 };
  let stopped = 0;
  for (const { ClientStatus, JobType, ModifyTime = 0 } of allocations) {
    const kind = JobType === 'system' || JobType === 'service' ? JobType : 'batch';
    if (kind === 'system' && IgnoreSystemJobs) continue;
    if (!['complete', 'failed', 'lost'].includes(ClientStatus)) remaining[kind] += 1;
    else if (ModifyTime / NS_PER_MS >= Date.parse(StartedAt)) stopped += 1;
  }
  return { stopped, remaining };
}
