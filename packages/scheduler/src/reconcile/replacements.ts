import type { Allocation } from '@steppe/domain';
import { hasStickyVolume } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import type { Leaving } from './classify-allocations.js';
import { DESCRIPTIONS } from './descriptions.js';
import type { NameIndex } from './name-index.js';
import { oldVersion } from './old-version.js';
import type { GroupInput, Wanted } from './reconciliation.js';
import { byIndex, isScaledAway, losesVolume, sortedByIndex } from './surplus.js';

/**
 * Chooses the allocations that get a replacement: those that migrate first, then the others that leave now, and then
 * those that an earlier plan could not replace.
 * @param names - names in use
 */
export function replaced(
  leaving: readonly Leaving[],
  { missing, names }: { readonly missing: number; readonly names: NameIndex },
  input: GroupInput,
): readonly Leaving[] {
  const rank = ({ reason }: Leaving): number => (reason === 'migrates' ? 0 : 1);
  const first = leaving
    .filter(({ allocation }) => !losesVolume(allocation, input))
    .toSorted((a, b) => rank(a) - rank(b) || byIndex(a.allocation, b.allocation));
  if (first.length >= missing) return first.slice(0, missing);
  // A high index can survive a lower count, and lose its slot afterwards.
  const isStillWanted = (each: Allocation): boolean =>
    !isScaledAway(each, input) || (!hasStickyVolume(input.group) && each.allocModifyIndex > input.job.jobModifyIndex);
  const leavingNames = new Set(leaving.map(({ allocation }) => allocation.name));
  const displaced = sortedByIndex(input.history.displaced(input.job))
    .filter((each) => !names.has(each.name) && !leavingNames.has(each.name) && isStillWanted(each))
    .toSorted((a, b) => b.jobModifyIndex - a.jobModifyIndex)
    .map((allocation): Leaving => ({ allocation, reason: 'is lost' }));
  return [...first, ...displaced].slice(0, missing);
}

/**
 * Replaces allocations that vacate their slot.
 * @param keepsVersion - whether each replacement has the version of its predecessor
 */
export function replacements(
  leaving: readonly Leaving[],
  { names, keepsVersion }: { readonly names: NameIndex; readonly keepsVersion: boolean },
  input: GroupInput,
): readonly Wanted[] {
  return leaving.map(({ allocation, reason }) => ({
    group: input.group,
    name: names.take(allocation.name) ? allocation.name : names.takeLowest(),
    previous: allocation,
    ...endOfFailed(reason),
    ...(keepsVersion && oldVersion(allocation, input)),
  }));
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
  const holders = new Map([...groupBy(kept, ({ name }) => name)].map(([name, same]) => [name, same.length]));
  return outdated.map((previous) => {
    const left = holders.get(previous.name) ?? 1;
    holders.set(previous.name, left - 1);
    const name = left > 1 ? names.takeLowest() : previous.name;
    return { group, name, previous, previousStop: { desiredDescription: DESCRIPTIONS.updating }, isReschedule: false };
  });
}
