// The scores that `alloc status -verbose` shows follow the manual, and the best node wins.
import type { Allocation, Node } from '@steppe/domain';
import { ALLOCATIONS, NODES } from '@steppe/state';
import { meets } from '../conditions.js';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode } from '../job-file.js';
import { allocationsOf, allocationsOn, configurationOf, hasEnded, isCanary, isLive, label } from '../rows.js';
import { expectThat } from './ledger.js';
import type { Decision } from './plans.js';
import { capacityOf, demandOf, hasStickyVolume, nodesWithRoom, specOf, type Spec } from './room.js';

type Scores = Readonly<Record<string, number>>;

const isClose = (a: number, b: number): boolean => Math.abs(a - b) < 1e-6;
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

export function checkScores(decision: Decision, placed: Allocation): void {
  const { state, added, stops, evicted } = decision;
  const spec = specOf(decision, placed);
  if (isOnEveryNode(spec.job)) return;
  const rated = placed.metrics?.scoreMetaData ?? [];
  const detail = `${label(placed)}: ${JSON.stringify(rated)}`;
  const best = Math.max(...rated.map(({ normScore }) => normScore));
  const won = rated.find(({ nodeId }) => nodeId === placed.nodeId)?.normScore;
  // The search passes over the first three nodes without a positive score.
  expectThat(won === best || (best <= 0 && rated.length > 3), 'the highest score wins', detail);
  // Only for new slots is the order within a plan known.
  const isPlain = evicted.size === 0 && (added.length === 1 || added.every((each) => each.previousAllocation === ''));
  const isOrdered =
    isPlain && [...stops.keys()].every((id) => added.length === 1 || !isLive(state.get(ALLOCATIONS, id) as Allocation));
  const earlier = added.slice(0, added.indexOf(placed));
  for (const { nodeId, scores, normScore } of rated) {
    const node = state.get(NODES, nodeId) as Node;
    const counted = Object.entries(scores).flatMap(([name, score]) => (score !== 0 || name === 'binpack' ? score : []));
    expectThat(isClose(normScore, sum(counted) / counted.length), 'a score is the mean of its parts', detail);
    const expected = {
      ...preferences(decision, placed, node),
      ...(isOrdered && !added.some(isCanary) && loadScores(decision, spec, node, earlier)),
    };
    for (const [name, score] of Object.entries(expected))
      expectThat(isClose(scores[name] ?? 0, score), `the score ${name} is true`, `${detail}; ${nodeId} has ${score}`);
    if (isOrdered && !added.some(isCanary)) checkSpreadScore(decision, placed, { node, scores, earlier });
  }
  if (isOrdered && earlier.length === 0 && [...stops.keys()].every((id) => id === placed.previousAllocation))
    checkSample(decision, placed, rated.length);
}

function preferences(decision: Decision, placed: Allocation, node: Node): Scores {
  const { job, group } = specOf(decision, placed);
  const affinities = [job, group].flatMap((each) => each.affinities);
  const matching = sum(affinities.map((each) => (meets(node, each) ? each.weight : 0)));
  const events = placed.rescheduleTracker?.events ?? [];
  const isRescheduled = events.at(-1)?.previousAllocId === placed.previousAllocation;
  const failures = [
    ...events,
    ...(decision.state.get(ALLOCATIONS, placed.previousAllocation)?.rescheduleTracker?.events ?? []),
  ];
  return {
    'node-affinity': matching / (sum(affinities.map(({ weight }) => Math.abs(weight))) || 1),
    'node-reschedule-penalty':
      isRescheduled && failures.some(({ previousNodeId }) => previousNodeId === node.id) ? -1 : 0,
  };
}

function loadScores(decision: Decision, { job, group }: Spec, node: Node, earlier: readonly Allocation[]): Scores {
  const present = [
    ...allocationsOn(decision.state, node.id).filter((each) => !hasEnded(each) && !decision.stops.has(each.id)),
    ...earlier.filter(({ nodeId }) => nodeId === node.id),
  ];
  const used = demandOf([group, ...present.map((each) => specOf(decision, each).group)]);
  const { cpu, memory } = capacityOf(node);
  const emptiness = (10 ** (1 - used.cpu / cpu) + 10 ** (1 - used.memory / memory) - 2) / 18;
  const siblings = present.filter((each) => isLive(each) && each.jobId === job.id && each.taskGroup === group.name);
  return {
    binpack: configurationOf(decision.state).algorithm === 'spread' ? emptiness : 1 - emptiness,
    'job-anti-affinity': siblings.length === 0 ? 0 : -(siblings.length + 1) / Math.max(1, group.count ?? 1),
  };
}

interface Rated {
  readonly node: Node;
  readonly scores: Scores;
  readonly earlier: readonly Allocation[];
}

/** The score is positive where the group has less than its share, and negative where it would have more. */
function checkSpreadScore(decision: Decision, placed: Allocation, { node, scores, earlier }: Rated): void {
  const { state, stops } = decision;
  const { job, group } = specOf(decision, placed);
  const [spread] = group.spreads;
  const homes = [...allocationsOf(state, job.id).filter((each) => isLive(each) && !stops.has(each.id)), ...earlier]
    .filter(({ taskGroup }) => taskGroup === group.name)
    .flatMap(({ nodeId }) => state.get(NODES, nodeId)?.datacenter ?? []);
  const here = homes.filter((each) => each === node.datacenter).length;
  const [target] = spread?.targets ?? [];
  const percent = target && (target.value === node.datacenter ? target.percent : 100 - target.percent);
  const even = homes.length === 0 ? 0 : homes.length - 2 * here || -1;
  const gap = percent === undefined ? even : (percent / 100) * (group.count ?? 1) - here - 1;
  const isTrue = Math.sign(scores['allocation-spread'] ?? 0) === (spread === undefined ? 0 : Math.sign(gap));
  expectThat(
    isTrue,
    'the score allocation-spread is true',
    `${label(placed)}: ${node.id} has ${JSON.stringify(scores)}`,
  );
}

function checkSample(decision: Decision, placed: Allocation, compared: number): void {
  const spec = specOf(decision, placed);
  const { job, group } = spec;
  if (hasStickyVolume(group) || CSI_LABEL in group.volumes) return;
  const previous = decision.state.get(ALLOCATIONS, placed.previousAllocation);
  const fitting = nodesWithRoom(decision, spec, decision.stops.size > 0 ? previous : undefined).map(({ id }) => id);
  const home = previous?.nodeId ?? '';
  if (group.ephemeralDisk?.sticky && fitting.includes(home))
    return expectThat(placed.nodeId === home, 'a sticky disk prefers its node', label(placed));
  const hasPreferences = [job, group].some(({ affinities, spreads }) => affinities.length + spreads.length > 0);
  const least = Math.min(fitting.length, hasPreferences ? 5 : 2);
  expectThat(compared >= least, 'enough nodes are compared', `${label(placed)} after ${compared} of ${fitting.join()}`);
}
