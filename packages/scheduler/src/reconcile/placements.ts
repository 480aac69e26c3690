import type { Allocation, Deployment } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isCanarying, isServerTerminal, type GroupDeployment } from '@steppe/domain/internal';
import { canaryCount, progressAfter, rollingUpdate } from '../deployments/group-progress.js';
import { isHalted } from '../deployments/job-deployments.js';
import { lackingCanaries, newCanaries, replacedCanaries } from './canaries.js';
import type { ClassifiedAllocations } from './classify-allocations.js';
import { NameIndex } from './name-index.js';
import type { GroupInput, Wanted } from './reconciliation.js';
import { newVersions, replaced, replacements } from './replacements.js';
import { awaitsHealth, brokenFirst, isUnproven, updateLimit } from './update-limit.js';
import type { VersionChanges } from './version-changes.js';

/** What a group's deployment allows a plan to do. */
interface GroupStep {
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
  /** Whether canaries await promotion. Everything else stays at the old version meanwhile. */
  readonly isCanarying: boolean;
  /**
   * Whether the group keeps its size and each slot its version, because canaries await promotion or the deployment is
   * paused or failed.
   */
  readonly isHeld: boolean;
}

interface GroupNeeds {
  /** Number of in-place and destructive updates. */
  readonly updates: number;
  /** Number of allocations to place, besides canaries. */
  readonly missing: number;
  /** Number of canaries to place. */
  readonly lacking: number;
  /** Whether an earlier version has slots, also ones that await a replacement. */
  readonly hasOldVersion: boolean;
}

/** A group's allocations after the surplus has been stopped. */
export interface Present {
  /** Canaries that await promotion. */
  readonly canaries: ClassifiedAllocations;
  /** All others, before the surplus was removed. */
  readonly others: ClassifiedAllocations;
  /** The allocations in `others` that keep their slot. */
  readonly kept: readonly Allocation[];
  /** What has to change in those that are kept. */
  readonly versions: VersionChanges;
  /** Number of allocations that the group may have. It exceeds a lower count until the promotion. */
  readonly room: number;
}

export interface Placements {
  readonly wanted: readonly Wanted[];
  /** Names in use, except for those of canaries. */
  readonly names: NameIndex;
  /** The group's part of the deployment after the plan; `undefined` if it has none. */
  readonly progress: GroupDeployment | undefined;
  /** Whether nothing is left to place, update or wait for. */
  readonly isDone: boolean;
}

/** Each one costs a search when an update finds no node. */
const MAX_ALTERNATIVES = 100;

/** Decides what to place in a group: new versions of its allocations, replacements, missing ones and canaries. */
export function placements(input: GroupInput, present: Present): Placements {
  const { job, group, deployments } = input;
  const { canaries, others, kept, versions, room } = present;
  const { current } = deployments;
  const outdated = versions.destructive;
  const missing = Math.max(0, room - others.reserved.length - kept.length);
  const updates = versions.inPlace.length + outdated.length;
  const lacking = lackingCanaries(input, canaries, outdated.length - versions.retries);
  const names = new NameIndex(
    job.id,
    group.name,
    [...kept, ...others.reserved].map(({ name }) => name),
  );
  const leaving = replaced(others.leaving, { missing, names }, { ...input, group: { ...group, count: room } });
  const hasOldVersion = [...kept, ...leaving.map(({ allocation }) => allocation)].some((each) =>
    predates(each, current),
  );
  const { progress, isCanarying, isHeld } = groupStep(input, { updates, missing, lacking, hasOldVersion });
  const added = isHeld ? 0 : missing - leaving.length;
  const placed = added + leaving.filter(({ reason }) => reason !== 'migrates').length;
  const holders = [
    ...kept,
    ...leaving.flatMap(({ allocation, reason }) =>
      reason === 'migrates' || reason === 'has failed' ? allocation : [],
    ),
  ];
  const limit = isCanarying ? 0 : updateLimit(rollingUpdate(job, group), current, holders, versions.inPlace) - placed;
  // One plan places no more than the count. The next one continues once these are healthy.
  const triedOut = isHalted(current) ? 0 : Math.min(lacking, group.count ?? 1);

  // A drain must not roll out a version that is failing, but has time left.
  const isFailing =
    (progress?.unhealthyAllocs ?? 0) > 0 &&
    holders.some((each) => each.deploymentId === current?.id && isUnproven(each));
  const replacing = replacements(leaving, { names, keepsVersion: isHeld || isFailing }, input);
  const adding = Array.from(
    { length: added },
    (): Wanted => ({ group, name: names.takeLowest(), isReschedule: false }),
  );
  const ordered = limit > 0 ? brokenFirst(outdated) : [];
  const due = newVersions(ordered.slice(0, limit), { kept, names }, input);
  const later = ordered.slice(limit, limit + MAX_ALTERNATIVES);
  // These reserve no names.
  const alternatives =
    later.length === 0 ? [] : newVersions(later, { kept, names: new NameIndex(job.id, group.name, names.all) }, input);
  const updating = due.map((each) => ({ ...each, alternatives }));
  const oldNames = [...outdated, ...replacing.filter(({ version }) => version !== undefined)].map(({ name }) => name);
  const wanted = [
    ...updating,
    ...replacing,
    ...adding,
    ...replacedCanaries(input, canaries),
    ...newCanaries(input, triedOut, { canaries, outdated: oldNames, others: names }),
  ];
  const starting = kept.filter((each) => awaitsHealth(each, current)).length;
  const isDone = wanted.length + updates + versions.frozen + lacking + missing + starting === 0;
  const isComplete =
    isDone && !isHeld && current?.status === 'running' && others.reserved.length === 0 && kept.every(works);
  return { wanted, names, progress: isComplete && progress ? withoutShortfall(progress) : progress, isDone };
}

const works = ({ clientStatus, deploymentStatus }: Allocation): boolean =>
  clientStatus === 'running' && deploymentStatus?.healthy !== false;

/** A reconnected allocation of the same version can take a slot that the deployment has counted on. */
const withoutShortfall = (progress: GroupDeployment): GroupDeployment =>
  progress.healthyAllocs < progress.desiredTotal ? { ...progress, desiredTotal: progress.healthyAllocs } : progress;

/** Whether an allocation of an earlier version still had its slot when the deployment began. */
const predates = (allocation: Allocation, deployment: Deployment | undefined): boolean =>
  deployment !== undefined &&
  allocation.jobModifyIndex < deployment.jobModifyIndex &&
  (!isServerTerminal(allocation) || allocation.allocModifyIndex > deployment.createIndex);

function groupStep(input: GroupInput, needs: GroupNeeds): GroupStep {
  if (input.isWaiting) return { progress: undefined, isCanarying: true, isHeld: true };
  const { updates, missing, lacking } = needs;
  const desiredTotal = Math.min(updates + missing, input.group.count ?? 1);
  const desired = { desiredTotal, desiredCanaries: lacking > 0 ? canaryCount(input) : 0 };
  const progress = progressAfter({ ...input, updates, missing }, desired);
  const waits = progress !== undefined && isCanarying(progress);
  const isDeployed = rollingUpdate(input.job, input.group) !== undefined;
  const { current } = input.deployments;
  const isStopped = isDeployed && isHalted(current) && (needs.hasOldVersion || !hasOnlyTimedOut(current, progress));
  return { progress, isCanarying: waits, isHeld: waits || isStopped };
}

/**
 * Whether a deployment missed its deadline without an unhealthy allocation. That says nothing about the version, so
 * a group without an older one is still placed once there is capacity.
 */
const hasOnlyTimedOut = (deployment: Deployment | undefined, progress: GroupDeployment | undefined): boolean =>
  progress?.unhealthyAllocs === 0 &&
  deployment?.statusDescription.startsWith(DEPLOYMENT_TEXTS.progressDeadline) === true;
