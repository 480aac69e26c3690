// A drain can let an allocation run on until its successor is healthy. The drainer decides when it stops.
import type { Allocation } from '@steppe/domain';
import { isClientTerminal, isServerTerminal, successorsOf } from '@steppe/domain/internal';
import { DESCRIPTIONS } from './descriptions.js';
import { nodeVerdict } from './disconnect.js';
import type { NameIndex } from './name-index.js';
import { oldVersion } from './old-version.js';
import { endOf, type GroupInput, type StoppedAllocation, type Wanted } from './reconciliation.js';

/** The allocations whose slots belong to their successors. They take no part in updates or in the count. */
export const outgoingOf = (allocations: readonly Allocation[]): ReadonlySet<Allocation> =>
  new Set(allocations.filter((each) => !isServerTerminal(each) && successorsOf(each, allocations).length > 0));

/**
 * Stops the outgoing allocations that are marked for migration or no longer run. An allocation is also stopped if its
 * group has given up its name, or if a newer version is healthy under that name, because a deployment must leave no old
 * version behind.
 * @param names - the names in use after the plan
 */
export function outgoingStops(
  outgoing: ReadonlySet<Allocation>,
  { names, staying }: { readonly names: NameIndex; readonly staying: readonly Allocation[] },
  { node, nowMs }: GroupInput,
): readonly StoppedAllocation[] {
  return [...outgoing].flatMap((allocation) => {
    const verdict = nodeVerdict(allocation, node(allocation.nodeId), undefined, nowMs);
    if (verdict === 'stays' && !isClientTerminal(allocation)) {
      const isUpdated = successorsOf(allocation, staying).some(
        ({ jobModifyIndex, clientStatus, deploymentStatus }) =>
          jobModifyIndex > allocation.jobModifyIndex && clientStatus === 'running' && deploymentStatus?.healthy,
      );
      return names.has(allocation.name) && !isUpdated ? [] : { allocation, stop: endOf(allocation, node) };
    }
    const isLost = verdict === 'lost' && !isClientTerminal(allocation);
    const lost = { desiredDescription: DESCRIPTIONS.lost, clientStatus: 'lost' } as const;
    return { allocation, stop: isLost ? lost : endOf(allocation, node, DESCRIPTIONS.migrating) };
  });
}

/**
 * The successors to place. Each has the same version as its predecessor, so that a drain rolls out no update.
 * @param staying - the allocations that keep their slots and are not replaced
 * @param inPlace - the allocations that the plan updates in place
 */
export function wantedSuccessors(
  { staying, inPlace }: { readonly staying: readonly Allocation[]; readonly inPlace: readonly Allocation[] },
  input: GroupInput,
): readonly Wanted[] {
  const isAwaiting = (each: Allocation): boolean =>
    each.awaitsSuccessor === true && !isClientTerminal(each) && input.node(each.nodeId)?.drain !== undefined;
  // A promoted canary can share its name with an allocation that is not updated yet.
  const hasOwnName = (own: Allocation): boolean => staying.every((each) => each === own || each.name !== own.name);
  return staying
    .filter((each) => isAwaiting(each) && hasOwnName(each))
    .map((beside) => ({
      group: input.group,
      name: beside.name,
      isReschedule: false,
      beside,
      ...(!inPlace.includes(beside) && oldVersion(beside, input)),
    }));
}
