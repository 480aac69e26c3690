import type { Allocation } from '@steppe/domain';
import { NO_USAGE, withoutUsage, withUsage, type Capacity, type Usage } from '../resources/node-fit.js';

/** An allocation that one with a higher priority may preempt. */
export interface Preemptible {
  readonly allocation: Allocation;
  /** Priority of its job. */
  readonly priority: number;
  readonly usage: Usage;
  /** Added to its distance, to avoid preempting more allocations of a group that has already lost some. */
  readonly penalty: number;
}

/** What a new allocation needs on a node. */
export interface Need {
  readonly asked: Capacity;
  /** Whether the allocation fits once these resources are free. */
  readonly isEnough: (freed: Usage) => boolean;
}

/**
 * Chooses the allocations of a node to preempt for a new one: those with the lowest priority, and among equals those
 * whose resources are closest to what is still needed.
 * @param held - allocations that must be preempted because they hold a required port
 * @returns `undefined` if preempting all of them is not enough
 */
export function choosePreemptions(
  preemptible: readonly Preemptible[],
  need: Need,
  held: readonly Preemptible[] = [],
): readonly Preemptible[] | undefined {
  const others = new Set(preemptible);
  for (const each of held) others.delete(each);
  if (!need.isEnough(freedBy([...others, ...held]))) return undefined;
  const taken: Preemptible[] = [];
  let freed = freedBy(held);
  let missing = lowered(need.asked, freed);
  while (!need.isEnough(freed)) {
    const next = nextOf(others, missing);
    if (next === undefined) return undefined;
    others.delete(next);
    taken.push(next);
    freed = withUsage(freed, next.usage);
    missing = lowered(missing, next.usage);
  }
  return [...held, ...onlyNeeded(taken, need, freedBy(held))];
}

/** The closest allocation among those with the lowest priority. */
function nextOf(preemptible: Iterable<Preemptible>, missing: Capacity): Preemptible | undefined {
  let best: Preemptible | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const each of preemptible) {
    if (best !== undefined && each.priority > best.priority) continue;
    const away = distance(missing, each.usage) + each.penalty;
    if (best !== undefined && each.priority === best.priority && away >= least) continue;
    best = each;
    least = away;
  }
  return best;
}

/**
 * Drops victims that are no longer needed because a larger one was chosen later.
 *
 * Differs from Nomad, which preempts more than necessary if the larger allocation has a higher priority.
 * @param before - resources that are free regardless
 */
function onlyNeeded(taken: readonly Preemptible[], { asked, isEnough }: Need, before: Usage): readonly Preemptible[] {
  const chosen: Preemptible[] = [];
  let freed = before;
  for (const each of taken.toSorted((a, b) => distance(asked, b.usage) - distance(asked, a.usage))) {
    if (isEnough(freed)) break;
    chosen.push(each);
    freed = withUsage(freed, each.usage);
  }
  for (const each of chosen.toSorted((a, b) => b.priority - a.priority)) {
    const rest = withoutUsage(freed, each.usage);
    if (!isEnough(rest)) continue;
    freed = rest;
    chosen.splice(chosen.indexOf(each), 1);
  }
  return chosen;
}

const freedBy = (preempted: readonly Preemptible[]): Usage =>
  preempted.reduce((sum, { usage }) => withUsage(sum, usage), NO_USAGE);

const lowered = (missing: Capacity, by: Capacity): Capacity => ({
  cpuShares: missing.cpuShares - by.cpuShares,
  memoryMb: missing.memoryMb - by.memoryMb,
  diskMb: missing.diskMb - by.diskMb,
});

/** How far an allocation's resources are from what is missing; 0 if they are the same. */
function distance(missing: Capacity, { cpuShares, memoryMb, diskMb }: Capacity): number {
  return Math.hypot(
    share(missing.cpuShares, cpuShares),
    share(missing.memoryMb, memoryMb),
    share(missing.diskMb, diskMb),
  );
}

const share = (missing: number, has: number): number => (missing <= 0 ? 0 : (missing - has) / missing);
