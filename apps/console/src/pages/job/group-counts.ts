import type { AllocationListStub, TaskGroupSummary } from '@steppe/api';
import { statusAt } from '../../parts/allocation-status.js';

/** Numbers of allocations by what they do. */
type Counts = Readonly<Partial<Record<string, number>>>;

/** Whether an allocation is still active, or has ended by itself and has no replacement. */
export const isCurrent = ({ ClientStatus, DesiredStatus, NextAllocation }: AllocationListStub): boolean =>
  ClientStatus === 'running' || ClientStatus === 'pending' || (DesiredStatus === 'run' && !NextAllocation);

export function countsOf(allocations: readonly AllocationListStub[], nowMs: number): Counts {
  const counts: Partial<Record<string, number>> = {};
  for (const allocation of allocations) {
    const state = statusAt(allocation, nowMs).label;
    const name = state === 'running' && allocation.DeploymentStatus?.Canary === true ? 'canary' : state;
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

/** The other counters of a summary include allocations that were replaced long ago. */
export const countsIn = ({ Running, Starting, Unknown }: TaskGroupSummary): Counts => ({
  running: Running,
  pending: Starting,
  unknown: Unknown,
});

/** Such as `1 of 3 running, 2 restarting`. @param wanted - `undefined` for one on each feasible node */
export function countsText({ running = 0, canary = 0, ...others }: Counts, wanted: number | undefined): string {
  const present = Object.entries(others).reduce((sum, [name, count = 0]) => sum + (name === 'stopping' ? 0 : count), 0);
  return [
    `${running} of ${wanted ?? running + present} running`,
    ...(canary === 0 ? [] : [`${canary} ${canary === 1 ? 'canary' : 'canaries'}`]),
    ...Object.keys(others)
      .toSorted()
      .flatMap((state) => (others[state] ? `${others[state]} ${state}` : [])),
  ].join(', ');
}
