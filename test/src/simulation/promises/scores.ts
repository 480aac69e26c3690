// The scores that `alloc status -verbose` shows follow the manual, and the best node wins.
import type { Allocation, Node } from '@steppe/domain';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { meets } from '../conditions.js';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  allocationsOn,
  awaitedBy,
  configurationOf,
  hasEnded,
  isApp,
  isCanary,
  isLive,
  isRunning,
  label,
} from '../rows.js';
import { absentIngress, keptGroup } from './ingress.js';
import { expectThat } from './ledger.js';
import type { Decision } from './plans.js';
import { mayPreempt } from './preemption.js';
import {
  capacityOf,
  demandOf,
  hasStickyVolume,
  isInDatacenters,
  isInPool,
  isOpenFor,
  nodesWithRoom,
  specOf,
  type Spec,
} from './room.js';

type Scores = Readonly<Record<string, number>>;

const isClose = (a: number, b: number): boolean => Math.abs(a - b) < 1e-6;
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const isKeptApart = ({ job, group }: Spec): boolean => isApp(job) && (group.count ?? 1) > 1;

export function checkScores(decision: Decision, placed: Allocation): void {
  const { state, added, stops, evicted } = decision;
  const spec = specOf(decision, placed);
  if (isOnEveryNode(spec.job)) return;
  const rated = placed.metrics?.scoreMetaData ?? [];
  const detail = `${label(placed)}: ${JSON.stringify(rated)}`;
  const best = Math.max(...rated.map(({ normScore }) => normScore));
  const won = rated.find(({ nodeId }) => nodeId === placed.nodeId)?.normScore;

  expectThat(won === best && (best <= 0 || rated[0]?.nodeId === placed.nodeId), 'the highest score wins', detail);
  const { scores: ofWinner = {} } = rated.find(({ nodeId }) => nodeId === placed.nodeId) ?? {};
  expectThat(
    'preemption' in ofWinner === Boolean(placed.preemptedAllocations?.length),
    'the score preemption is true',
    detail,
  );
  const isSorted = rated.every(({ normScore }, at) => normScore <= (rated[at - 1]?.normScore ?? Infinity));
  const { nodesEvaluated = 0, nodesFiltered = 0, nodesExhausted = 0 } = placed.metrics ?? {};
  expectThat(
    isSorted && rated.length === Math.min(5, nodesEvaluated - nodesFiltered - nodesExhausted),
    'the five best scores are shown',
    detail,
  );
  // Only for new slots is the order within a plan known.
  const isNewSlot = (each: Allocation): boolean => each.previousAllocation === '' && !awaitedBy(state, each);
  const isPlain = evicted.size === 0 && (added.length === 1 || added.every(isNewSlot));
  const isOrdered =
    isPlain && [...stops.keys()].every((id) => added.length === 1 || !isLive(state.get(ALLOCATIONS, id) as Allocation));
  const hasAllCanaries =
    added.every(isCanary) &&
    added.length === spec.group.update?.canary &&
    added.every(({ name }) =>
      allocationsOf(state, placed.jobId).some((old) => old.name === name && isRunning(old) && !stops.has(old.id)),
    );
  // Canaries that take the names of failed allocations come before the others.
  const isInOrder = isOrdered && (hasAllCanaries || !added.some(isCanary));
  const earlier = added.slice(0, added.indexOf(placed));
  for (const { nodeId, scores, normScore } of rated) {
    const node = state.get(NODES, nodeId) as Node;
    const counted = Object.entries(scores).flatMap(([name, score]) => (score !== 0 || name === 'binpack' ? score : []));
    expectThat(isClose(normScore, sum(counted) / counted.length), 'a score is the mean of its parts', detail);
    // A search that may evict does not count the allocations that are stopping.
    const isClearing =
      'preemption' in scores ||
      (mayPreempt(decision, spec) && allocationsOn(state, nodeId).some((each) => !isLive(each) && !hasEnded(each)));
    const expected = {
      ...preferences(decision, placed, node),
      ...(isOrdered && !isClearing && !added.some(isCanary) && loadScores(decision, spec, node, earlier)),
    };
    for (const [name, score] of Object.entries(expected))
      expectThat(isClose(scores[name] ?? 0, score), `the score ${name} is true`, `${detail}; ${nodeId} has ${score}`);
    if (isInOrder) checkSpreadScore(decision, placed, { node, scores, earlier });
  }
  const isFirst = (isOrdered && added.length === 1) || (isInOrder && earlier.length === 0);
  if (isFirst && [...stops.keys()].every((id) => id === placed.previousAllocation))
    checkSample(decision, placed, rated.length);
}

function preferences(decision: Decision, placed: Allocation, node: Node): Scores {
  const { job, group } = specOf(decision, placed);
  const affinities = [job, group].flatMap((each) => each.affinities);
  const matching = sum(affinities.map((each) => (meets(node, each) ? each.weight : 0)));
  const events = placed.rescheduleTracker?.events ?? [];
  const isRescheduled = events.at(-1)?.previousAllocId === placed.previousAllocation;
  const penalty = isKeptApart({ job, group }) ? -2 * (group.count ?? 1) : -1;
  const failures = [
    ...events,
    ...(decision.state.get(ALLOCATIONS, placed.previousAllocation)?.rescheduleTracker?.events ?? []),
  ];
  return {
    'node-affinity': matching / (sum(affinities.map(({ weight }) => Math.abs(weight))) || 1),
    'node-reschedule-penalty':
      isRescheduled && failures.some(({ previousNodeId }) => previousNodeId === node.id) ? penalty : 0,
  };
}

function loadScores(decision: Decision, { job, group }: Spec, node: Node, earlier: readonly Allocation[]): Scores {
  const present = [
    ...allocationsOn(decision.state, node.id).filter((each) => !hasEnded(each) && !decision.stops.has(each.id)),
    ...earlier.filter(({ nodeId }) => nodeId === node.id),
  ];
  const kept = absentIngress(keptGroup(decision, node.id, job), present);
  const used = demandOf([group, ...kept, ...present.map((each) => specOf(decision, each).group)]);
  const { cpu, memory } = capacityOf(node);
  const emptiness = (10 ** (1 - used.cpu / cpu) + 10 ** (1 - used.memory / memory) - 2) / 18;
  const siblings = present.filter((each) => isLive(each) && each.jobId === job.id && each.taskGroup === group.name);
  const crowding = isKeptApart({ job, group })
    ? siblings.length
    : (siblings.length + 1) / Math.max(1, group.count ?? 1);
  return {
    binpack: configurationOf(decision.state).algorithm === 'spread' ? emptiness : 1 - emptiness,
    'job-anti-affinity': siblings.length === 0 ? 0 : -crowding,
  };
}

interface Rated {
  readonly node: Node;
  readonly scores: Scores;
  readonly earlier: readonly Allocation[];
}

function checkSpreadScore(decision: Decision, placed: Allocation, { node, scores, earlier }: Rated): void {
  const { state, stops, added } = decision;
  const { job, group } = specOf(decision, placed);
  const spreads = [...group.spreads, ...job.spreads];
  const live = allocationsOf(state, job.id, group.name).filter((each) => isLive(each) && !stops.has(each.id));
  const isSuperseded = (old: Allocation): boolean =>
    isCanary(placed) &&
    old.jobModifyIndex !== job.jobModifyIndex &&
    [...added, ...live].some(({ name, jobModifyIndex }) => name === old.name && jobModifyIndex === job.jobModifyIndex);
  const homes = [
    ...live.filter((each) => !isSuperseded(each)),
    ...earlier.filter(({ taskGroup }) => taskGroup === group.name),
  ].flatMap(({ nodeId }) => state.get(NODES, nodeId) ?? []);
  const parts = spreads.map(({ attribute, targets: [target], weight }) => {
    const valueOf = (each: Node): string | undefined =>
      attribute.includes('level') ? each.meta['level'] : each.datacenter;
    const values = homes.flatMap((each) => valueOf(each) ?? []);
    const countOf = (value: string | undefined): number => values.filter((each) => each === value).length;
    const here = countOf(valueOf(node));
    if (valueOf(node) === undefined) return -1;
    if (target === undefined) return evenScore(here, values.map(countOf));
    const desired =
      ((target.value === node.datacenter ? target.percent : 100 - target.percent) / 100) * (group.count ?? 1);
    // A share of 0 gets the lowest score of the search.
    if (desired === 0) return target.value === node.datacenter ? -Infinity : -1;
    return (((desired - here - 1) / desired) * weight) / sum(spreads.map((each) => each.weight));
  });
  const score = scores['allocation-spread'] ?? 0;
  const isTrue = parts.includes(-Infinity)
    ? score <= sum(parts.map((each) => Math.max(-1, each))) + 1e-6
    : isClose(score, sum(parts));
  expectThat(
    isTrue,
    'the score allocation-spread is true',
    `${label(placed)}: ${node.id} has ${score}, not ${sum(parts)}`,
  );
}

/** Positive where the group has the fewest allocations. @param counts - those of the values in use */
function evenScore(here: number, counts: readonly number[]): number {
  const [least, most] = [Math.min(here, ...counts), Math.max(...counts)];
  if (counts.length === 0) return 0;
  if (least === 0) return here === 0 ? 1 : -1;
  return least === most ? -1 : (here === least ? most - least : least - here) / least;
}

/** @param fitting - the ids of the nodes with room */
function checkApart({ state, stops }: Decision, placed: Allocation, fitting: readonly string[]): void {
  const live = allocationsOf(state, placed.jobId, placed.taskGroup).filter(
    (each) => isLive(each) && !stops.has(each.id),
  );
  const countOn = (id: string): number => live.filter(({ nodeId }) => nodeId === id).length;
  const emptier = fitting.find((id) => countOn(id) < countOn(placed.nodeId));
  expectThat(
    emptier === undefined,
    'the instances of an app prefer different nodes',
    `${label(placed)}, not ${emptier}`,
  );
}

function checkSample(decision: Decision, placed: Allocation, compared: number): void {
  const spec = specOf(decision, placed);
  const { job, group } = spec;
  if (hasStickyVolume(group) || CSI_LABEL in group.volumes) return;
  const previous = decision.state.get(ALLOCATIONS, placed.previousAllocation);
  const fitting = nodesWithRoom(decision, spec, decision.stops.size > 0 ? previous : undefined).map(({ id }) => id);
  if (isKeptApart(spec) && !placed.metrics?.scoreMetaData.some(({ scores }) => scores['node-reschedule-penalty']))
    checkApart(decision, placed, fitting);
  const home = previous?.nodeId ?? '';
  if (group.ephemeralDisk?.sticky && fitting.includes(home)) return;
  const hasPreferences = [job, group].some(({ affinities, spreads }) => affinities.length + spreads.length > 0);
  const candidates = decision.state
    .rows(NODES)
    .filter((node) => isOpenFor(decision.state, node, job) && isInPool(node, job) && isInDatacenters(node, job));
  const plain = job.type === 'batch' || candidates.length <= 4 ? 2 : 3;
  const limit = hasPreferences
    ? Math.max(group.count ?? 1, configurationOf(decision.state).nodeLimitForFeasibilityChecks || 100)
    : plain;
  const positive = placed.metrics?.scoreMetaData.filter(({ normScore }) => normScore > 0).length ?? 0;
  expectThat(
    compared >= Math.min(5, fitting.length, limit + (positive === 0 ? 3 : 0)) && positive <= limit,
    'a sample of the nodes is compared',
    `${label(placed)} after ${compared} of ${fitting.join()}`,
  );
}
