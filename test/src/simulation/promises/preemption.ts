// Preemption evicts only where it must, the lowest priorities first, and no more than it needs.
import type { Allocation, Node } from '@steppe/domain';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { CSI_LABEL, PLUGIN } from '../csi/volume-uses.js';
import { isOnEveryNode } from '../job-file.js';
import { allocationsOn, configurationOf, hasEnded, INGRESS, isLive, label } from '../rows.js';
import { expectThat, type View } from './ledger.js';
import type { Decision } from './plans.js';
import { hasStaticPort } from './ports.js';
import {
  conflict,
  demandOf,
  hasStickyVolume,
  isAllowedOn,
  isOpenFor,
  lackingResources,
  nodesWithRoom,
  specOf,
  type Spec,
} from './room.js';

export const mayPreempt = ({ state }: View, { job }: Spec): boolean =>
  configurationOf(state).preemption?.[job.type as 'system'] === true;

const isWeaker = (view: View, other: Allocation, { job }: Spec): boolean =>
  ![job.id, PLUGIN, INGRESS].includes(other.jobId) && specOf(view, other).job.priority <= job.priority - 10;

/** The priority, and then how far its resources are from those that are asked. */
function costOf(victim: Spec, { group }: Spec): number {
  const [has, asked] = [demandOf([victim.group]), demandOf([group])];
  return (
    1_000 * victim.job.priority +
    Math.hypot(...(['cpu', 'memory', 'disk'] as const).map((kind) => 1 - has[kind] / asked[kind]))
  );
}

export function checkPreemption(decision: Decision, placed: Allocation): void {
  const { state, added, stops } = decision;
  const victims = (placed.preemptedAllocations ?? []).map((id) => state.get(ALLOCATIONS, id) as Allocation);
  if (victims.length === 0) return;
  const spec = specOf(decision, placed);
  const node = state.get(NODES, placed.nodeId) as Node;
  const detail = `${label(placed)} evicts ${victims.map(label).join(', ')}`;
  expectThat(mayPreempt(decision, spec), 'preemption follows the configuration', detail);
  const isAllowed = victims.every((each) => isLive(each) && each.nodeId === node.id && isWeaker(decision, each, spec));
  expectThat(isAllowed, 'only lower priorities are evicted', detail);
  if (added.some((each) => each !== placed && (each.nodeId === node.id || !isOnEveryNode(spec.job)))) return;
  const hasRoom = !isOnEveryNode(spec.job) && !hasStickyVolume(spec.group) && nodesWithRoom(decision, spec).length > 0;
  expectThat(!hasRoom, 'nothing is evicted while a node has room', detail);
  const staying = allocationsOn(state, node.id).filter((each) => isLive(each) && !stops.has(each.id));
  const fitsWithout = (gone: readonly Allocation[]): boolean =>
    lackingResources(decision, node, spec, (each) => staying.includes(each) && !gone.includes(each)).length === 0;
  const weaker = staying.filter((each) => isWeaker(decision, each, spec));
  const [best, second] = weaker
    .map((each) => ({ each, cost: costOf(specOf(decision, each), spec) }))
    .toSorted((a, b) => a.cost - b.cost);
  const isClear =
    best !== undefined &&
    best.cost < (second?.cost ?? Infinity) - 1e-6 &&
    fitsWithout([best.each]) &&
    !hasStaticPort(spec.group);
  expectThat(
    !isClear || victims.includes(best.each),
    'the closest allocation of the lowest priority is evicted',
    detail,
  );
  for (const victim of victims) {
    const others = victims.filter((each) => each !== victim);
    const { priority } = specOf(decision, victim).job;
    const lower = staying.filter(
      (each) => isWeaker(decision, each, spec) && specOf(decision, each).job.priority < priority,
    );
    expectThat(!fitsWithout(others), 'no more is evicted than needed', detail);
    const hasHigher = others.some((each) => specOf(decision, each).job.priority >= priority);
    expectThat(hasHigher || !fitsWithout(lower), 'the lowest priorities are evicted first', detail);
  }
}

/** A group loses more than its `migrate.max_parallel` only if no other group could give up an equal allocation. */
export function checkEvictionSpread(decision: Decision): void {
  const { state, added, evicted } = decision;
  const [first] = added;
  if (first === undefined || evicted.size < 2 || added.some((each) => each.nodeId !== first.nodeId)) return;
  const spec = specOf(decision, first);
  if (added.some((each) => each.preemptedAllocations?.length !== 1 || hasStaticPort(specOf(decision, each).group)))
    return;
  const weaker = allocationsOn(state, first.nodeId).filter((each) => isLive(each) && isWeaker(decision, each, spec));
  const spareOf = (one: Allocation): number =>
    (specOf(decision, one).group.migrate?.maxParallel || Infinity) -
    weaker.filter((each) => evicted.has(each.id) && each.jobId === one.jobId && each.taskGroup === one.taskGroup)
      .length;
  const covers = (other: Spec, victim: Spec): boolean => {
    const [has, needed] = [demandOf([other.group]), demandOf([victim.group])];
    const kinds = ['cpu', 'memory', 'disk', 'cores'] as const;
    return other.job.priority === victim.job.priority && kinds.every((kind) => has[kind] >= needed[kind]);
  };
  for (const victim of weaker.filter((each) => evicted.has(each.id) && spareOf(each) < 0)) {
    const spared = weaker.find(
      (each) => !evicted.has(each.id) && spareOf(each) > 0 && covers(specOf(decision, each), specOf(decision, victim)),
    );
    expectThat(spared === undefined, 'evictions are spread over groups', label(victim));
  }
}

/** The nodes that could take an allocation after evictions. */
export function nodesToClear(view: View, spec: Spec): readonly Node[] {
  if (!mayPreempt(view, spec) || hasStickyVolume(spec.group) || CSI_LABEL in spec.group.volumes) return [];
  // Nothing is evicted for a dynamic port.
  const isShort = (node: Node): boolean =>
    !hasStaticPort(spec.group) && lackingResources(view, node, spec, (other) => !hasEnded(other)).includes('port');
  const stays = (other: Allocation): boolean => !hasEnded(other) && !isWeaker(view, other, spec);
  return view.state
    .rows(NODES)
    .filter((node) => isOpenFor(view.state, node, spec.job) && isAllowedOn(node, spec) && !isShort(node))
    .filter((node) => lackingResources(view, node, spec, stays).length === 0)
    .filter((node) => conflict(view, node, spec, (other) => !hasEnded(other)) === undefined);
}
