import type { Allocation, Deployment } from '@steppe/domain';
import { isActiveDeployment, isCanarying, isServerTerminal } from '@steppe/domain/internal';
import { canaryCount } from '../deployments/group-progress.js';
import type { ClassifiedAllocations } from './classify-allocations.js';
import { DESCRIPTIONS } from './descriptions.js';
import { NameIndex } from './name-index.js';
import { oldVersion } from './old-version.js';
import { endOf, type GroupInput, type StoppedAllocation, type Wanted } from './reconciliation.js';
import { endOfFailed } from './replacements.js';
import { withoutReturned } from './same-names.js';

/** Allocations of a group, by whether they are canaries that have not been promoted. */
export interface CanarySplit {
  /** Canaries of the active deployment. */
  readonly canaries: readonly Allocation[];
  readonly others: readonly Allocation[];
  /** Canaries that no deployment needs any more. */
  readonly stops: readonly StoppedAllocation[];
}

/** Separates the canaries that await promotion, and stops those whose deployment has ended without it. */
export function splitCanaries({ allocations, group, deployments, node }: GroupInput): CanarySplit {
  const { current, earlier } = deployments;
  const placedBy = (deployment: Deployment): readonly string[] => {
    const own = deployment.taskGroups[group.name];
    return own !== undefined && isCanarying(own) ? own.placedCanaries : [];
  };
  const active = current !== undefined && isActiveDeployment(current) ? current : undefined;
  const waiting = new Set(active === undefined ? [] : placedBy(active));
  const over = new Set(
    [...earlier, ...(current === undefined || current === active ? [] : [current])].flatMap(placedBy),
  );
  if (waiting.size + over.size === 0) return { canaries: [], others: allocations, stops: [] };
  return {
    canaries: allocations.filter(({ id }) => waiting.has(id)),
    others: allocations.filter(({ id }) => !waiting.has(id) && !over.has(id)),
    // Includes terminal ones, which would otherwise displace other allocations later.
    stops: allocations
      .filter((each) => over.has(each.id) && !isServerTerminal(each))
      .map((allocation) => ({ allocation, stop: endOf(allocation, node) })),
  };
}

/** Stops surplus canaries, which occur when the node of a replaced canary reconnects. */
export function withoutExtraCanaries(all: ClassifiedAllocations, input: GroupInput): ClassifiedAllocations {
  const { group, deployments, node } = input;
  const desired = deployments.current?.taskGroups[group.name]?.desiredCanaries ?? 0;
  const canaries = withoutReplacedFailures(all);
  if (canaries.kept.length <= desired) return canaries;
  const single = withoutReturned(canaries.kept, input);
  const healthyFirst = ({ deploymentStatus }: Allocation): number => (deploymentStatus?.healthy === true ? 0 : 1);
  const kept = single.kept.toSorted((a, b) => healthyFirst(a) - healthyFirst(b));
  const extra = kept.slice(desired).map((allocation) => ({ allocation, stop: endOf(allocation, node) }));
  return { ...canaries, kept: kept.slice(0, desired), stops: [...canaries.stops, ...single.stops, ...extra] };
}

/** A canary that has failed while it was disconnected needs no replacement if another one has its name by now. */
function withoutReplacedFailures(canaries: ClassifiedAllocations): ClassifiedAllocations {
  const failed = failedOf(canaries);
  if (failed.length === 0) return canaries;
  const holders = new Map([...failed, ...canaries.kept].map((each) => [each.name, each]));
  const replaced = failed.filter((each) => holders.get(each.name) !== each);
  const stop = { desiredDescription: DESCRIPTIONS.reconnected };
  return {
    ...canaries,
    leaving: canaries.leaving.filter(({ allocation }) => !replaced.includes(allocation)),
    stops: [...canaries.stops, ...replaced.map((allocation) => ({ allocation, stop }))],
  };
}

/** The highest count among the versions whose allocations have a slot, or have lost it during the deployment. */
export function countBeforePromotion({ kept, reserved, leaving }: ClassifiedAllocations, input: GroupInput): number {
  const begunIndex = input.deployments.current?.createIndex ?? Infinity;
  const displaced = input.history.displaced(input.job).filter(({ allocModifyIndex }) => allocModifyIndex >= begunIndex);
  const holders = [...kept, ...reserved, ...leaving.map(({ allocation }) => allocation), ...displaced];
  const versions = new Map(holders.map((each) => [each.jobModifyIndex, each]));
  return Math.max(
    input.group.count ?? 1,
    ...[...versions.values()].map((each) => oldVersion(each, input)?.group.count ?? 0),
  );
}

const failedOf = ({ leaving }: ClassifiedAllocations): readonly Allocation[] =>
  leaving.filter(({ reason }) => reason === 'has failed').map(({ allocation }) => allocation);

/**
 * Counts the canaries that a group still needs.
 * @param canaries - the canaries that await promotion
 * @param outdated - number of allocations that have to be replaced because the job has changed
 */
export function lackingCanaries(input: GroupInput, canaries: ClassifiedAllocations, outdated: number): number {
  const progress = input.deployments.current?.taskGroups[input.group.name];
  if (progress?.promoted === true || input.isWaiting || input.skipsCanaries === true) return 0;
  // Once there are canaries, the promotion needs all of them, even if nothing of the old version is left.
  if (outdated === 0 && !isCanarying(progress)) return 0;
  return Math.max(0, canaryCount(input) - canaries.kept.length - failedOf(canaries).length);
}

/** Replaces failed canaries. */
export const replacedCanaries = ({ group }: GroupInput, canaries: ClassifiedAllocations): readonly Wanted[] =>
  failedOf(canaries).map((previous) => ({
    group,
    name: previous.name,
    previous,
    ...endOfFailed('has failed'),
    isCanary: true,
  }));

/**
 * Adds canaries. They get the names of the allocations that they are to replace, lowest index first, and then free ones.
 * @param outdated - names of the allocations to replace
 * @param others - names of the group's other allocations
 */
export function newCanaries(
  { job, group }: GroupInput,
  count: number,
  {
    canaries,
    outdated,
    others,
  }: {
    readonly canaries: ClassifiedAllocations;
    readonly outdated: readonly string[];
    readonly others: NameIndex;
  },
): readonly Wanted[] {
  if (count <= 0) return [];
  const taken = new Set([...canaries.kept, ...failedOf(canaries)].map(({ name }) => name));
  const names = new Set(outdated.filter((name) => !taken.has(name)));
  const free = new NameIndex(job.id, group.name, [...taken, ...others.all]);
  while (names.size < count) names.add(free.takeLowest());
  return [...names].slice(0, count).map((name) => ({ group, name, isReschedule: false, isCanary: true }));
}
