import type { Allocation, HostVolume, JobKey, Node, TaskGroup } from '@steppe/domain';
import { isTerminalAllocation, volumeName, type VolumeRequest } from '@steppe/domain/internal';
import type { PlacementContext } from '../placement/placement-context.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/** An allocation to place. */
export interface VolumeUser {
  readonly job: JobKey;
  readonly group: TaskGroup;
  /** Name of the allocation, which has volumes of its own with `per_alloc`. */
  readonly name: string;
  /** Limits the choice of nodes; by default, the allocation may claim any volume. */
  readonly claims?: ClaimRules | undefined;
}

/** By name of a sticky volume: whether an allocation may use the one on a node. */
export type ClaimRules = ReadonlyMap<string, (nodeId: string) => boolean>;

/** Leads an allocation to the volumes that its name has claimed, and keeps it from those of other names. */
export function claimRules(user: VolumeUser, context: PlacementContext): ClaimRules {
  const sticky = Object.values(user.group.volumes).filter((request) => request.sticky);
  return new Map(sticky.map(({ source }) => [source, claimRule(user, source, context)]));
}

function claimRule(
  { job, group, name }: VolumeUser,
  source: string,
  context: PlacementContext,
): (nodeId: string) => boolean {
  const { volumes } = context.state;
  const claimed = volumes.claimedNodes(job, group.name, source);
  const owners = new Map<string, string>();
  for (const { nodeId, allocationId, allocationName } of volumes.claims(job, group.name, source)) {
    const owner = allocationName ?? context.nameOf(allocationId);
    if (owner !== undefined) owners.set(owner, nodeId);
  }
  if (owners.has(name)) return (nodeId) => nodeId === owners.get(name);
  const owned = new Set(owners.values());
  const isUsed = (nodeId: string): boolean =>
    context.proposedOn(nodeId).allocations.some(
      // The replacement of an allocation whose node is disconnected needs its data as well.
      (each) => isOfGroup(each, job, group.name) && !isTerminalAllocation(each) && each.clientStatus !== 'unknown',
    );
  // Imported claims and those of earlier releases have no name. Their data comes before an empty volume.
  const unowned = new Set(claimed.filter((nodeId) => !owned.has(nodeId) && !isUsed(nodeId)));
  return (nodeId) => (unowned.size > 0 ? unowned.has(nodeId) : !owned.has(nodeId));
}

export const isOfGroup = ({ namespace, jobId, taskGroup }: Allocation, job: JobKey, group: string): boolean =>
  taskGroup === group && jobId === job.id && namespace === job.namespace;

export const usesVolumes = ({ volumes }: TaskGroup): boolean => Object.keys(volumes).length > 0;

/** Why a node cannot provide an allocation's host volumes; `undefined` if it can. */
export function volumeProblem(node: Node, user: VolumeUser, context: PlacementContext): string | undefined {
  const { job, group, name, claims } = user;
  const requests = Object.values(group.volumes);
  const isOffered = (request: VolumeRequest): boolean => {
    const volume = usableVolume(node, volumeName(request, { name }), context.state);
    if (volume === undefined || (volume.readOnly && !request.readOnly)) return false;
    if (request.sticky && !isClaimable(volume, request)) return false;
    return volume.created === undefined || isAllowed(node, { ...user, request, created: volume.created }, context);
  };
  /** Only dynamic host volumes can be claimed, each by one allocation of a group. */
  const isClaimable = ({ created }: HostVolume, { source }: VolumeRequest): boolean =>
    created !== undefined &&
    claims?.get(source)?.(node.id) !== false &&
    !context.proposedOn(node.id).allocations.some((other) => isOfGroup(other, job, group.name));
  return requests.filter(({ type }) => type === 'host').every(isOffered)
    ? undefined
    : 'missing compatible host volumes';
}

type Created = NonNullable<HostVolume['created']>;

/** A volume of a node, unless it is being created, changed or deleted. */
export function usableVolume(
  { hostVolumes = {} }: Node,
  name: string,
  { volumes }: SchedulingState,
): HostVolume | undefined {
  const volume = Object.hasOwn(hostVolumes, name) ? hostVolumes[name] : undefined;
  return volume?.created === undefined || volumes.isReady(volume.created.id) ? volume : undefined;
}

/** Dynamic host volumes belong to a namespace and have an access mode. */
function isAllowed(
  node: Node,
  {
    job: { namespace },
    name,
    request,
    created,
  }: VolumeUser & { readonly request: VolumeRequest; readonly created: Created },
  context: PlacementContext,
): boolean {
  const { readOnly } = request;
  const access = request.accessMode || (readOnly ? 'single-node-reader-only' : 'single-node-writer');
  const attachment = request.attachmentMode || 'file-system';
  const isCapable = created.requestedCapabilities.some(
    ({ accessMode, attachmentMode }) => accessMode === access && attachmentMode === attachment,
  );
  if (!isCapable || created.namespace !== namespace) return false;
  if (access === 'single-node-reader-only') return readOnly;
  if (readOnly) return access !== 'single-node-writer';
  return !hasRivalWriter({ namespace, name }, request, context.proposedOn(node.id).allocations, context.state);
}

/** Whether another allocation on the node writes to a requested volume, and one of the two must be its only writer. */
export function hasRivalWriter(
  user: Pick<Allocation, 'namespace' | 'name'>,
  request: VolumeRequest,
  others: readonly Allocation[],
  state: SchedulingState,
): boolean {
  const volume = volumeName(request, user);
  return others.some((other) => {
    const { namespace, jobId, jobModifyIndex, taskGroup } = other;
    if (namespace !== user.namespace) return false;
    const job = state.jobVersion(namespace, jobId, jobModifyIndex) ?? state.job(namespace, jobId);
    return Object.values(job?.taskGroups.find(({ name }) => name === taskGroup)?.volumes ?? {}).some(
      (rival) =>
        rival.type === 'host' &&
        !rival.readOnly &&
        volumeName(rival, other) === volume &&
        [request, rival].some(({ accessMode }) => accessMode === 'single-node-single-writer'),
    );
  });
}
