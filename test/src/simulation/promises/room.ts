// Where an allocation may run, by the manual's rules.
import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { hasDiskPressure } from '@steppe/domain/internal';
import { ALLOCATIONS, NODES } from '@steppe/state';
import { collide, isSingleNode, PLUGIN, useOf, type VolumeUse } from '../csi/volume-uses.js';
import { VOLUME } from '../job-file.js';
import { allocationsOf, allocationsOn, csiVolumeIn, groupIn, hasEnded, isLive } from '../rows.js';
import { versionKey, type View } from './ledger.js';

/** A group in one version of its job. */
export interface Spec {
  readonly job: Job;
  readonly group: TaskGroup;
  /** The name of the allocation, for `per_alloc`. */
  readonly name?: string;
}

export function specOf({ ledger }: View, allocation: Allocation): Spec {
  const job = ledger.versions.get(versionKey(allocation)) as Job;
  return { job, group: groupIn(job, allocation.taskGroup) as TaskGroup, name: allocation.name };
}

export const isOpen = (node: Node): boolean =>
  node.status === 'ready' && node.schedulingEligibility === 'eligible' && !hasDiskPressure(node);

export const hasStickyVolume = (group: TaskGroup): boolean => group.volumes[VOLUME]?.sticky === true;

export const isAllowedOn = (node: Node, { job, group }: Spec): boolean =>
  job.datacenters.some((name) => name === '*' || name === node.datacenter) &&
  group.constraints.every(
    ({ left, operand, right }) => operand !== '=' || !left.includes('rack') || node.meta['rack'] === right,
  ) &&
  (group.volumes[VOLUME] === undefined || node.hostVolumes?.[VOLUME] !== undefined);

const memoryOf = (group: TaskGroup): number => group.tasks[0]?.resources?.memoryMb ?? 0;

const hasStaticPort = (group: TaskGroup): boolean =>
  group.networks.some(({ reservedPorts }) => reservedPorts.length > 0);

/**
 * The resource that a node lacks for one more allocation, if any.
 * @param counts - which of the other allocations hold their resources
 */
export function shortage(
  view: View,
  node: Node,
  spec: Spec,
  counts: (other: Allocation) => boolean,
): string | undefined {
  const { job, group } = spec;
  const others = allocationsOn(view.state, node.id)
    .filter(counts)
    .map((each) => specOf(view, each));
  const has = (operand: string): boolean => group.constraints.some((each) => each.operand === operand);
  const used = others.reduce((sum, other) => sum + memoryOf(other.group), 0);
  if (used + memoryOf(group) > node.resources.memoryMb) return 'memory';
  if (hasStaticPort(group) && (node.reserved.ports !== '' || others.some((other) => hasStaticPort(other.group))))
    return 'port';
  const writers = [group, ...others.map((other) => other.group)].flatMap(({ volumes }) => volumes[VOLUME] ?? []);
  if (VOLUME in group.volumes && writers.length > 1 && writers.some(({ sticky }) => !sticky))
    return 'single-writer volume';
  const siblings = allocationsOf(view.state, job.id, group.name).filter((each) => counts(each) && isLive(each));
  if ((has('distinct_hosts') || hasStickyVolume(group)) && siblings.some(({ nodeId }) => nodeId === node.id))
    return 'distinct host';
  const sharesRack = ({ nodeId }: Allocation): boolean =>
    view.state.get(NODES, nodeId)?.meta['rack'] === node.meta['rack'];
  return has('distinct_property') && siblings.some(sharesRack)
    ? 'distinct rack'
    : csiShortage(view, node, spec, counts);
}

export const volumeUses = (view: View, allocations: readonly Allocation[]): readonly VolumeUse[] =>
  allocations.flatMap((each) => useOf(specOf(view, each).group, each) ?? []);

/** Whether the group's CSI volume is usable, but the node lacks its plugin or is in another rack. */
export function isOutOfReach({ state }: View, node: Node, { group, name = '' }: Spec): boolean {
  const volume = csiVolumeIn(state, useOf(group, { name, nodeId: node.id })?.volumeId ?? '');
  if (volume?.isDeleting !== false) return false;
  return node.csiNodePlugins === undefined || volume.topologies.some(({ rack }) => rack !== node.meta['rack']);
}

function csiShortage(view: View, node: Node, spec: Spec, counts: (other: Allocation) => boolean): string | undefined {
  const use = useOf(spec.group, { name: spec.name ?? '', nodeId: node.id });
  if (use === undefined) return undefined;
  if (csiVolumeIn(view.state, use.volumeId)?.isDeleting !== false || isOutOfReach(view, node, spec))
    return 'absent CSI volume';
  const others = volumeUses(
    view,
    view.state.rows(ALLOCATIONS).filter((each) => counts(each) && isLive(each)),
  );
  const isRival = (other: VolumeUse): boolean =>
    collide(use, other) || (other.volumeId === use.volumeId && isSingleNode(other) !== isSingleNode(use));
  if (others.some(isRival)) return 'CSI volume';
  const present = new Set(others.flatMap(({ nodeId, volumeId }) => (nodeId === node.id ? volumeId : [])));
  const isFull = present.size >= (node.csiNodePlugins?.[PLUGIN]?.maxVolumes || Infinity);
  return isFull && !present.has(use.volumeId) ? 'CSI plugin' : undefined;
}

/** The nodes that could take another allocation now, or one in the place of `replaced`. */
export const nodesWithRoom = (view: View, spec: Spec, replaced?: Allocation): readonly Node[] =>
  view.state
    .rows(NODES)
    .filter((node) => isOpen(node) && isAllowedOn(node, spec))
    .filter((node) => shortage(view, node, spec, (other) => other !== replaced && !hasEnded(other)) === undefined);

/** Whether a node's sticky volume is the one for an allocation name: its own, or an unused one if it has none. */
export function isVolumeFor({ ledger: { volumes } }: View, name: string, nodeId: string): boolean {
  if (volumes.has(name)) return volumes.get(name) === nodeId;
  return ![...volumes].some(([other, home]) => home === nodeId && other.split('[')[0] === name.split('[')[0]);
}
