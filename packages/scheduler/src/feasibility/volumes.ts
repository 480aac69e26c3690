import type { Allocation, HostVolume, Job, JobKey, Node, TaskGroup, VolumeRequest } from '@steppe/domain';
import { isTerminalAllocation, volumeName } from '@steppe/domain';
import type { PlacementContext } from '../placement/placement-context.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/** An allocation to place. */
export interface VolumeUser {
  readonly job: JobKey;
  readonly group: TaskGroup;
  /** Name of the allocation, which has volumes of its own with `per_alloc`. */
  readonly name: string;
  /** Limits the choice of nodes; by default, the allocation may claim any volume. */
  readonly claims?: FreeClaims | undefined;
}

/** Ids of the nodes whose volumes a group has claimed but does not use at the moment, by name of the volume. */
export type FreeClaims = ReadonlyMap<string, ReadonlySet<string>>;

/** Claims that the next allocation of a group must reuse, so that it gets the data of an earlier one. */
export function freeClaims(job: JobKey, { name, volumes }: TaskGroup, context: PlacementContext): FreeClaims {
  const free = new Map<string, ReadonlySet<string>>();
  for (const { source, sticky } of Object.values(volumes)) {
    if (!sticky) continue;
    const claimed = context.state.volumes?.claimedNodes(job, name, source) ?? [];
    const isUsed = (nodeId: string): boolean =>
      context.proposedOn(nodeId).allocations.some(
        // The replacement of an allocation whose node is disconnected needs its data as well.
        (each) => isOfGroup(each, job, name) && !isTerminalAllocation(each) && each.clientStatus !== 'unknown',
      );
    const unused = claimed.filter((nodeId) => !isUsed(nodeId));
    if (unused.length > 0) free.set(source, new Set(unused));
  }
  return free;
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
    claims?.get(source)?.has(node.id) !== false &&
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
  return volume?.created === undefined || volumes?.isReady(volume.created.id) !== false ? volume : undefined;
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
  if (access === 'single-node-writer') return !readOnly;
  if (access !== 'single-node-single-writer' || readOnly) return true;
  const volume = volumeName(request, { name });
  return !context.proposedOn(node.id).allocations.some((other) => writesTo(other, { namespace, volume }, context));
}

/** Whether an allocation may write to a volume of its node. */
function writesTo(
  allocation: Allocation,
  { namespace, volume }: { readonly namespace: string; readonly volume: string },
  { state }: PlacementContext,
): boolean {
  if (allocation.namespace !== namespace) return false;
  const { jobId, jobModifyIndex, taskGroup } = allocation;
  const job: Job | undefined = state.jobVersion(namespace, jobId, jobModifyIndex) ?? state.job(namespace, jobId);
  const group = job?.taskGroups.find(({ name }) => name === taskGroup);
  return Object.values(group?.volumes ?? {}).some(
    (request) => request.type === 'host' && !request.readOnly && volumeName(request, allocation) === volume,
  );
}
