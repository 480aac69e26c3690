import type { Allocation } from '@steppe/domain';
import { isServerTerminal } from '@steppe/domain';
import { DESCRIPTIONS } from './descriptions.js';
import { grouped } from './grouped.js';
import type { NameIndex } from './name-index.js';
import { oldVersionFor } from './old-version.js';
import type { GroupInput, Wanted } from './reconciliation.js';
import type { Leaving } from './classify-allocations.js';
import { byIndex } from './surplus.js';

/** Chooses the allocations that get a replacement: those that migrate first, then those with the lowest indexes. */
export function replaced(leaving: readonly Leaving[], room: number): readonly Leaving[] {
  const rank = ({ reason }: Leaving): number => (reason === 'migrates' ? 0 : 1);
  return leaving.toSorted((a, b) => rank(a) - rank(b) || byIndex(a.allocation, b.allocation)).slice(0, room);
}

/**
 * Replaces allocations that vacate their slot.
 * @param isOldVersion - whether the replacements stay at the old version of the job
 */
export function replacements(
  leaving: readonly Leaving[],
  { names, isOldVersion }: { readonly names: NameIndex; readonly isOldVersion: boolean },
  input: GroupInput,
): readonly Wanted[] {
  return leaving.map(({ allocation, reason }) => {
    const version = isOldVersion ? oldVersionFor(allocation, input) : undefined;
    return {
      group: version?.job.taskGroups.find(({ name }) => name === input.group.name) ?? input.group,
      name: names.take(allocation.name) ? allocation.name : names.takeLowest(),
      previous: allocation,
      ...endOfFailed(reason),
      ...(version === undefined ? {} : { version }),
    };
  });
}

/** How an allocation is marked when it is replaced. Failed ones are stopped only then, and unknown ones stay. */
export const endOfFailed = (reason: Leaving['reason']): Pick<Wanted, 'isReschedule' | 'previousStop'> =>
  reason === 'has failed'
    ? { isReschedule: true, previousStop: { desiredDescription: DESCRIPTIONS.rescheduled } }
    : { isReschedule: reason === 'is away' };

/**
 * Destructive updates. The new allocations reuse the names, except those that a promoted canary already has.
 * @param kept - all allocations that keep their slot, including `outdated`
 */
export function newVersions(
  outdated: readonly Allocation[],
  { kept, names }: { readonly kept: readonly Allocation[]; readonly names: NameIndex },
  { group }: GroupInput,
): readonly Wanted[] {
  if (outdated.length === 0) return [];
  const holders = new Map([...grouped(kept, ({ name }) => name)].map(([name, same]) => [name, same.length]));
  return outdated.map((previous) => {
    const left = holders.get(previous.name) ?? 1;
    holders.set(previous.name, left - 1);
    const name = left > 1 ? names.takeLowest() : previous.name;
    return { group, name, previous, previousStop: { desiredDescription: DESCRIPTIONS.updating }, isReschedule: false };
  });
}

/**
 * Finds allocations that were lost or migrated since a deployment was created, and whose replacement could not be
 * placed.
 */
export const unreplaced = (allocations: readonly Allocation[], sinceIndex: number): readonly Leaving[] =>
  allocations
    .filter(
      (each) =>
        isServerTerminal(each) &&
        each.nextAllocation === '' &&
        each.allocModifyIndex >= sinceIndex &&
        (each.clientStatus === 'lost' || each.desiredDescription === DESCRIPTIONS.migrating),
    )
    .map((allocation) => ({ allocation, reason: 'is lost' }));
