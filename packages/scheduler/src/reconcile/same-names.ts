import type { Allocation } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { DESCRIPTIONS } from './descriptions.js';
import { survivorOf } from './disconnect.js';
import type { GroupInput, StoppedAllocation } from './reconciliation.js';

/**
 * Keeps one of several allocations with the same name, which occur when a disconnected node reconnects. A promoted
 * canary and the allocation of an old version that it did not replace yet are both kept.
 */
export function withoutReturned(
  kept: readonly Allocation[],
  { allocations, group, nowMs }: GroupInput,
): { readonly kept: readonly Allocation[]; readonly stops: readonly StoppedAllocation[] } {
  const names = groupBy(kept, ({ name }) => name);
  if (names.size === kept.length) return { kept, stops: [] };
  const known = new Map(allocations.map((each) => [each.id, each]));
  const stops: StoppedAllocation[] = [];
  const survivor = (same: readonly Allocation[]): Allocation => {
    const live = same.filter((each) => !isClientTerminal(each));
    const connected = live.filter(({ clientStatus }) => clientStatus !== 'unknown');
    const best = connected.length === 0 ? live : connected;
    const newest = Math.max(...best.map(({ jobModifyIndex }) => jobModifyIndex));
    const candidates = live.length === 0 ? same : best.filter(({ jobModifyIndex }) => jobModifyIndex === newest);
    // Updating an older version would repeat batch work that the current one has finished.
    const finished = same.find((each) => each.clientStatus === 'complete' && each.jobModifyIndex > newest);
    const chosen = finished ?? survivorOf(candidates, group.disconnect?.reconcile ?? '', nowMs);
    // A failed replacement is stopped as well, or its deployment would wait for another one.
    const isOver = (each: Allocation): boolean => !isClientTerminal(each) || each.clientStatus === 'failed';
    for (const allocation of live.length === 0 ? [] : same.filter(isOver)) {
      if (allocation !== chosen) stops.push({ allocation, stop: { desiredDescription: DESCRIPTIONS.reconnected } });
    }
    return chosen;
  };
  const oneBy = (same: readonly Allocation[], keyOf: (allocation: Allocation) => string): readonly Allocation[] =>
    [...groupBy(same, keyOf).values()].map(survivor);
  const survivors = [...names.values()].flatMap((same) =>
    oneBy(
      oneBy(same, ({ jobModifyIndex }) => String(jobModifyIndex)),
      (each) => originOf(each, known),
    ),
  );
  return { kept: survivors, stops };
}

/** Id of the first allocation in a series of replacements. */
function originOf({ id, previousAllocation }: Allocation, known: ReadonlyMap<string, Allocation>): string {
  let origin = id;
  for (let before = previousAllocation; before !== ''; before = known.get(before)?.previousAllocation ?? '') {
    origin = before;
  }
  return origin;
}
