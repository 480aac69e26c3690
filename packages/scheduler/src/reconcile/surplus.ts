import type { Allocation } from '@steppe/domain';
import { allocationIndex, isClientTerminal } from '@steppe/domain';
import { grouped } from './grouped.js';
import type { GroupInput, StoppedAllocation } from './reconciliation.js';
import { endOf } from './reconciliation.js';

/**
 * Stops surplus allocations: first the old ones whose name a promoted canary has, then those with the highest indexes.
 * @param room - number of allocations that the group may have
 * @param migrating - number of other allocations that move to another node; they are stopped before those that stay
 */
export function withoutSurplus(
  kept: readonly Allocation[],
  { room, migrating }: { readonly room: number; readonly migrating: number },
  { node }: Pick<GroupInput, 'node'>,
): { readonly kept: readonly Allocation[]; readonly stops: readonly StoppedAllocation[] } {
  const replaced = replacedByCanaries(kept).slice(0, Math.max(0, kept.length + migrating - room));
  const gone = new Set(replaced);
  const rest = sortedByIndex(kept.filter((each) => !gone.has(each)));
  const stops = [...replaced, ...rest.slice(room)]
    .filter((each) => !isClientTerminal(each))
    .map((allocation) => ({ allocation, stop: endOf(allocation, node) }));
  return { kept: rest.slice(0, room), stops };
}

/** Parses each name once, not in every comparison. */
export const sortedByIndex = (allocations: readonly Allocation[]): readonly Allocation[] =>
  allocations
    .map((allocation) => ({ allocation, index: allocationIndex(allocation) }))
    .toSorted((a, b) => a.index - b.index)
    .map(({ allocation }) => allocation);

export const byIndex = (a: Allocation, b: Allocation): number => allocationIndex(a) - allocationIndex(b);

/** All but the newest of the allocations with the same name. */
function replacedByCanaries(kept: readonly Allocation[]): readonly Allocation[] {
  const names = grouped(kept, ({ name }) => name);
  if (names.size === kept.length) return [];
  const isOlder = (a: Allocation, b: Allocation): number =>
    a.jobModifyIndex - b.jobModifyIndex || a.createIndex - b.createIndex;
  return [...names.values()].flatMap((same) => same.toSorted(isOlder).slice(0, -1));
}
