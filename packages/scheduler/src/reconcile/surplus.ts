import type { Allocation, TaskGroup } from '@steppe/domain';
import { allocationIndex, hasStickyVolume } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { oldVersion } from './old-version.js';
import { endOf, type GroupInput, type StoppedAllocation } from './reconciliation.js';
import { isReplaceable } from './reschedule.js';

/**
 * Stops surplus allocations: first the old ones whose name a promoted canary has, then those that do not work,
 * then those with the highest indexes.
 * @param room - number of allocations that the group may have
 * @param migrating - number of other allocations that move to another node; they are stopped before those that stay
 */
export function withoutSurplus(
  kept: readonly Allocation[],
  { room, migrating }: { readonly room: number; readonly migrating: number },
  input: GroupInput,
): { readonly kept: readonly Allocation[]; readonly stops: readonly StoppedAllocation[] } {
  const { node, group } = input;
  const replaced = replacedByCanaries(kept).slice(0, Math.max(0, kept.length + migrating - room));
  const gone = new Set([...replaced, ...kept.filter((each) => losesVolume(each, input))]);
  const rest = sortedByIndex(kept.filter((each) => !gone.has(each)));
  const extra = new Set(
    rest.length > room ? rest.toSorted((a, b) => stopPriority(a, group) - stopPriority(b, group)).slice(room) : [],
  );
  const stops = [...gone, ...extra]
    .filter(({ clientStatus }) => clientStatus !== 'complete')
    .map((allocation) => ({ allocation, stop: endOf(allocation, node) }));
  return { kept: rest.filter((each) => !extra.has(each)), stops };
}

/** Whether the count has dropped below an allocation's index since it last ran. */
export function isScaledAway(allocation: Allocation, input: GroupInput): boolean {
  const { count = 1 } = input.group;
  if (allocationIndex(allocation) < count || allocation.jobModifyIndex === input.job.jobModifyIndex) return false;
  return (oldVersion(allocation, input)?.group.count ?? Infinity) > count;
}

/** Sticky volumes belong to names, and a start takes the lowest ones, so those are the ones that scaling in keeps. */
export const losesVolume = (allocation: Allocation, input: GroupInput): boolean =>
  !input.isWaiting && hasStickyVolume(input.group) && isScaledAway(allocation, input);

function stopPriority(allocation: Allocation, { disconnect, reschedulePolicy }: TaskGroup): number {
  const { clientStatus, deploymentStatus } = allocation;
  if (clientStatus === 'failed') return 3;
  // One that must have no second copy keeps its name, since it may still run.
  if (clientStatus === 'unknown')
    return disconnect?.replace !== false && isReplaceable(allocation, reschedulePolicy) ? 2 : 0;
  return deploymentStatus?.healthy === false ? 1 : 0;
}

/** Parses each name once, not in every comparison. */
export const sortedByIndex = (allocations: readonly Allocation[]): readonly Allocation[] =>
  allocations
    .map((allocation) => ({ allocation, index: allocationIndex(allocation) }))
    .toSorted((a, b) => a.index - b.index)
    .map(({ allocation }) => allocation);

export const byIndex = (a: Allocation, b: Allocation): number => allocationIndex(a) - allocationIndex(b);

/** All but one of the allocations with the same name: the newest that works, or else the newest. */
function replacedByCanaries(kept: readonly Allocation[]): readonly Allocation[] {
  const names = groupBy(kept, ({ name }) => name);
  if (names.size === kept.length) return [];
  const works = ({ clientStatus }: Allocation): number =>
    Number(clientStatus !== 'unknown' && clientStatus !== 'failed');
  const bestLast = (a: Allocation, b: Allocation): number =>
    works(a) - works(b) || a.jobModifyIndex - b.jobModifyIndex || a.createIndex - b.createIndex;
  return [...names.values()].flatMap((same) => same.toSorted(bestLast).slice(0, -1));
}
