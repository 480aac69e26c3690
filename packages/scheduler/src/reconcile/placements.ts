import type { Allocation, GroupDeployment } from '@steppe/domain';
import { rollingUpdate } from '../deployments/group-progress.js';
import { isHalted } from '../deployments/job-deployments.js';
import { lackingCanaries, newCanaries, replacedCanaries } from './canaries.js';
import { groupStep } from './group-step.js';
import { NameIndex } from './name-index.js';
import type { GroupInput, Wanted } from './reconciliation.js';
import { newVersions, replaced, replacements, unreplaced } from './replacements.js';
import type { ClassifiedAllocations } from './classify-allocations.js';
import { updateLimit } from './update-limit.js';
import type { VersionChanges } from './version-changes.js';

/** A group's allocations after the surplus has been stopped. */
export interface Present {
  /** Canaries that await promotion. */
  readonly canaries: ClassifiedAllocations;
  /** All others, before the surplus was removed. */
  readonly others: ClassifiedAllocations;
  /** Those of `others` that keep their slot. */
  readonly kept: readonly Allocation[];
  /** What has to change in those that are kept. */
  readonly versions: VersionChanges;
  /** Number of allocations that the group should have, besides canaries. */
  readonly room: number;
}

export interface Placements {
  readonly wanted: readonly Wanted[];
  /** Names in use, except for those of canaries. */
  readonly names: NameIndex;
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
  /** Whether nothing is left to place or update. */
  readonly isDone: boolean;
}

/** Decides what to place in a group: new versions of its allocations, replacements, missing ones and canaries. */
export function placements(input: GroupInput, present: Present): Placements {
  const { job, group, deployments, allocations } = input;
  const { canaries, others, kept, versions, room } = present;
  const { current } = deployments;
  const outdated = versions.destructive;
  const missing = room - kept.length;
  const updates = versions.inPlace.length + outdated.length;
  const lacking = lackingCanaries(input, canaries, outdated.length);
  const { progress, isCanarying, isHeld } = groupStep(input, { updates, missing, lacking });

  const owed = isHeld && current !== undefined ? unreplaced(others.stopped, current.createIndex) : [];
  const leaving = replaced([...others.leaving, ...owed], missing);
  const added = isHeld ? 0 : missing - leaving.length;
  const placed = added + leaving.filter(({ reason }) => reason !== 'migrates').length;
  const limit = isCanarying ? 0 : updateLimit(rollingUpdate(job, group), current, allocations) - placed;
  // One plan places no more than the count. The next one continues once these are healthy.
  const triedOut = isHalted(current) ? 0 : Math.min(lacking, (group.count ?? 1) - placed);

  const names = new NameIndex(
    job.id,
    group.name,
    [...kept, ...others.reserved].map(({ name }) => name),
  );
  const replacing = replacements(leaving, { names, isOldVersion: isCanarying }, input);
  const adding = Array.from({ length: added }, (): Wanted => {
    const name = names.takeLowest();
    const previous = input.history.displaced(name, job);
    return { group, name, isReschedule: false, ...(previous && { previous }) };
  });
  const updating = newVersions(outdated.slice(0, Math.max(0, limit)), { kept, names }, input);
  const wanted = [
    ...updating,
    ...replacing,
    ...adding,
    ...replacedCanaries(input, canaries),
    ...newCanaries(input, triedOut, { canaries, outdated, others: names }),
  ];
  return { wanted, names, progress, isDone: wanted.length + updates + lacking + missing === 0 };
}
