// Where an allocation may run, by the manual's rules.
import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { BACKUPS_NAMESPACE, hasDiskPressure, type Constraint } from '@steppe/domain/internal';
import { ALLOCATIONS, HOST_VOLUMES, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { meets } from '../conditions.js';
import { collide, isSingleNode, PLUGIN, useOf, type VolumeUse } from '../csi/volume-uses.js';
import { VOLUME } from '../job-file.js';
import { CORE_MHZ } from '../machine.js';
import { allocationsOf, allocationsOn, csiVolumeIn, groupIn, hasEnded, isLive, versionOf } from '../rows.js';
import { absentIngress, keptGroup } from './ingress.js';
import { versionKey, type View } from './ledger.js';
import { hasStaticPort, lacksPort } from './ports.js';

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

/** Whether a node takes another allocation of a job. Under disk pressure, it takes backups, and two commands of a volume. */
export function isOpenFor(state: View['state'], node: Node, job: Job, placed?: Allocation): boolean {
  if (!hasDiskPressure(node)) return isOpen(node);
  if (!isOpen({ ...node, attributes: {} }) || job.type !== 'batch') return false;
  if (job.namespace === BACKUPS_NAMESPACE) return true;
  const [group, second] = job.taskGroups;
  const isCommand = job.parentId.endsWith('/run') && 'steppe_deploy_app' in job.meta && second === undefined;
  const isSmall = (group?.count ?? 1) <= 1 && (group?.ephemeralDisk?.sizeMb ?? 0) <= 300;
  const usesVolume = (user: Job | undefined): boolean => user?.taskGroups[0]?.volumes[VOLUME]?.source === VOLUME;
  const commands = allocationsOn(state, node.id).filter(
    (each) =>
      each.id !== placed?.id && each.jobId.includes('/run/') && !hasEnded(each) && usesVolume(versionOf(state, each)),
  );
  const hasOwnVolume = usesVolume(job) && node.hostVolumes?.[VOLUME]?.created?.namespace === job.namespace;
  return isCommand && isSmall && hasOwnVolume && commands.length < 2;
}

export const hasStickyVolume = (group: TaskGroup): boolean => group.volumes[VOLUME]?.sticky === true;

export const isInPool = (node: Node, job: Job): boolean => ['all', node.nodePool].includes(job.nodePool);

export const isInDatacenters = (node: Node, job: Job): boolean =>
  job.datacenters.some((name) => name === node.datacenter || name === '*' || name === `*${node.datacenter.at(-1)}`);

export const meetsConstraints = (node: Node, { job, group }: Spec): boolean =>
  isInPool(node, job) &&
  isInDatacenters(node, job) &&
  [job, group, ...group.tasks].every(({ constraints }) => constraints.every((each) => meets(node, each)));

export const hasDrivers = (node: Node, { tasks }: TaskGroup): boolean =>
  tasks.every(({ driver }) => node.drivers[driver]?.detected && node.drivers[driver].healthy);

export const hasNetworks = (node: Node, { networks }: TaskGroup): boolean =>
  node.resources.interfaces !== undefined ||
  networks.every(({ mode, dynamicPorts }) => mode !== 'bridge' && dynamicPorts[0]?.hostNetwork !== 'private');

/** It keeps new allocations off a node, and evicts none. */
export const leavesPortOpen = (node: Node, { meta }: TaskGroup): boolean =>
  'steppe_private_ports' in meta && node.attributes['nomad.private_ports'] !== 'true';

/** Dynamic host volumes belong to a namespace, and allow some access modes. */
function hasVolume(node: Node, { job, group }: Spec): boolean {
  const request = group.volumes[VOLUME];
  const volume = request && node.hostVolumes?.[request.source];
  if (request === undefined || volume === undefined) return request === undefined;
  if (volume.created === undefined) return request.readOnly || !volume.readOnly;
  const allowsReaders = volume.created.requestedCapabilities.some(({ accessMode }) => accessMode.includes('reader'));
  return job.namespace === volume.created.namespace && (allowsReaders || !request.readOnly);
}

export const isEquipped = (node: Node, spec: Spec): boolean =>
  hasDrivers(node, spec.group) && hasNetworks(node, spec.group) && hasVolume(node, spec);

export const isAllowedOn = (node: Node, spec: Spec): boolean => meetsConstraints(node, spec) && isEquipped(node, spec);

/** The amounts that groups ask for. */
export function demandOf(groups: readonly TaskGroup[]): Record<'cpu' | 'memory' | 'disk' | 'cores', number> {
  const sum = { cpu: 0, memory: 0, disk: 0, cores: 0 };
  for (const { tasks, ephemeralDisk } of groups) {
    sum.disk += ephemeralDisk?.sizeMb ?? 0;
    for (const { resources } of tasks) {
      const { cpu = 0, memoryMb = 0, cores = 0 } = resources ?? {};
      sum.cpu += cores > 0 ? cores * CORE_MHZ : cpu;
      sum.memory += memoryMb;
      sum.cores += cores;
    }
  }
  return sum;
}

export const capacityOf = ({ resources, reserved }: Node): Record<'cpu' | 'memory' | 'disk', number> => ({
  cpu: resources.cpuShares - reserved.cpuShares - CORE_MHZ * (resources.disabledCores?.length ?? 0),
  memory: resources.memoryMb - reserved.memoryMb,
  disk: resources.diskMb - reserved.diskMb,
});

/** The resources that a node lacks for a group beside others, by the kinds of their causes. */
export function lackingResources(
  view: View,
  node: Node,
  { job, group }: Spec,
  counts: (other: Allocation) => boolean,
): readonly string[] {
  const present = allocationsOn(view.state, node.id).filter(counts);
  const others = present.map((each) => specOf(view, each).group);
  const kept = keptGroup(view, node.id, job);
  const all = [group, ...others, ...absentIngress(kept, present)];
  const [asked, capacity] = [demandOf(all), capacityOf(node)];

  const sharesCores = all.some(({ tasks }) => tasks.some(({ resources }) => !resources?.cores));
  const lacks = {
    cpu: asked.cpu > capacity.cpu,
    memory: asked.memory > capacity.memory,
    disk: asked.disk > capacity.disk && !hasDiskPressure(node),
    cores: asked.cores > 0 && asked.cores > (node.resources.reservableCores?.length ?? 0) - Number(sharesCores),
    allocations: all.length > (node.maxAllocs || Infinity),
    port: lacksPort(node, group, others) || (kept !== undefined && hasStaticPort(group)),
  };
  return Object.entries(lacks).flatMap(([kind, isLacking]) => (isLacking ? kind : []));
}

const groupsOn = (view: View, node: Node, counts: (other: Allocation) => boolean): readonly TaskGroup[] =>
  allocationsOn(view.state, node.id)
    .filter(counts)
    .map((each) => specOf(view, each).group);

/**
 * What a node lacks for one more allocation, if anything.
 * @param counts - which of the other allocations hold their resources
 */
export const shortage = (
  view: View,
  node: Node,
  spec: Spec,
  counts: (other: Allocation) => boolean,
): string | undefined => lackingResources(view, node, spec, counts)[0] ?? conflict(view, node, spec, counts);

/** A shortage that preemption does not end. */
export function conflict(
  view: View,
  node: Node,
  spec: Spec,
  counts: (other: Allocation) => boolean,
): string | undefined {
  const { job, group } = spec;
  const [own, ...others] = [group, ...groupsOn(view, node, counts)].map(({ volumes }) => volumes[VOLUME]);
  const writes = (request: typeof own): boolean => request?.source === VOLUME && !request.readOnly;
  const isExclusive = (request: typeof own): boolean => request?.accessMode === 'single-node-single-writer';
  if (writes(own) && others.some((other) => writes(other) && [own, other].some(isExclusive)))
    return 'single-writer volume';
  const ofJob = allocationsOf(view.state, job.id).filter((each) => counts(each) && isLive(each));
  const ofGroup = ofJob.filter(({ taskGroup }) => taskGroup === group.name);
  const isHere = ({ nodeId }: Allocation): boolean => nodeId === node.id;
  const sharesRack = ({ nodeId }: Allocation): boolean =>
    view.state.get(NODES, nodeId)?.meta['rack'] === node.meta['rack'];
  const breaks = (siblings: readonly Allocation[]) => (constraint: Constraint) =>
    constraint.operand === 'distinct_hosts'
      ? constraint.right !== 'false' && siblings.some(isHere)
      : constraint.operand === 'distinct_property' &&
        siblings.filter(sharesRack).length >= Number(constraint.right || 1);
  if (hasStickyVolume(group) && ofGroup.some(isHere)) return 'sticky volume';
  if (job.constraints.some(breaks(ofJob)) || group.constraints.some(breaks(ofGroup))) return 'distinct node';
  return leavesPortOpen(node, group) ? 'filter for private ports' : csiShortage(view, node, spec, counts);
}

export const volumeUses = (view: View, allocations: readonly Allocation[]): readonly VolumeUse[] =>
  allocations.flatMap((each) => useOf(specOf(view, each).group, each) ?? []);

/** Whether the group's CSI volume is usable, but the node lacks its plugin or is in another rack; or its port would be open. */
export function isOutOfReach({ state }: View, node: Node, { job, group, name = '' }: Spec): boolean {
  if (leavesPortOpen(node, group)) return true;
  const volume = csiVolumeIn(state, useOf(group, { name, nodeId: node.id })?.volumeId ?? '');
  if (volume?.isDeleting !== false || volume.namespace !== job.namespace) return false;
  const plugin = node.csiNodePlugins?.[PLUGIN];
  return plugin === undefined || (plugin.healthy && volume.topologies.some(({ rack }) => rack !== node.meta['rack']));
}

function csiShortage(view: View, node: Node, spec: Spec, counts: (other: Allocation) => boolean): string | undefined {
  const use = useOf(spec.group, { name: spec.name ?? '', nodeId: node.id });
  if (use === undefined) return undefined;
  const volume = csiVolumeIn(view.state, use.volumeId);
  if (volume?.isDeleting !== false || volume.namespace !== spec.job.namespace || isOutOfReach(view, node, spec))
    return 'absent CSI volume';
  if (node.csiNodePlugins?.[PLUGIN]?.healthy !== true) return 'CSI plugin';
  const others = volumeUses(
    view,
    view.state.rows(ALLOCATIONS).filter((each) => counts(each) && isLive(each)),
  );
  const isRival = (other: VolumeUse): boolean =>
    collide(use, other) ||
    (other.volumeId === use.volumeId &&
      (isSingleNode(other) !== isSingleNode(use) ||
        (other.nodeId === use.nodeId && other.attachmentMode !== use.attachmentMode)));
  if (others.some(isRival)) return 'CSI volume';
  const present = new Set(others.flatMap(({ nodeId, volumeId }) => (nodeId === node.id ? volumeId : [])));
  const isFull = present.size >= (node.csiNodePlugins?.[PLUGIN]?.maxVolumes || Infinity);
  return isFull && !present.has(use.volumeId) ? 'CSI plugin' : undefined;
}

/** The nodes that could take another allocation now, or one in the place of `replaced`. */
export const nodesWithRoom = (view: View, spec: Spec, replaced?: Allocation): readonly Node[] =>
  view.state
    .rows(NODES)
    .filter((node) => isOpenFor(view.state, node, spec.job) && isAllowedOn(node, spec))
    .filter((node) => shortage(view, node, spec, (other) => other !== replaced && !hasEnded(other)) === undefined);

/** Whether a node's sticky volume is the one for an allocation name: its own, or an unused one if it has none. */
export function isVolumeFor({ state, ledger: { volumes } }: View, name: string, nodeId: string): boolean {
  // An early release did not store the name, so that the claims of collected allocations go to any of their group.
  const nameless = state
    .rows(VOLUME_CLAIMS)
    .filter((each) => each.allocationName === undefined && state.get(ALLOCATIONS, each.allocationId) === undefined)
    .flatMap(({ jobId, volumeId }) => (name.startsWith(`${jobId}.`) ? state.get(HOST_VOLUMES, volumeId)?.nodeId : []));
  const shared = new Set(nameless);
  if (shared.has(volumes.get(name) ?? '')) return shared.has(nodeId);
  if (volumes.has(name)) return volumes.get(name) === nodeId;
  return ![...volumes].some(([other, home]) => home === nodeId && other.split('[')[0] === name.split('[')[0]);
}
