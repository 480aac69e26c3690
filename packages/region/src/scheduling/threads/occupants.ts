import type { AllocatedPort, Allocation, Job } from '@steppe/domain';
import { isClientTerminal, type AllocatedResources } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { jobVersion, readJob } from '../job-rows.js';

type VersionOf = Pick<Allocation, 'namespace' | 'jobId' | 'jobModifyIndex'>;

/** An allocation that holds resources on its node, with only the fields that placement reads. */
export type Occupant = VersionOf &
  Pick<
    Allocation,
    'id' | 'name' | 'nodeId' | 'taskGroup' | 'desiredStatus' | 'clientStatus' | 'allocatedResources' | 'csiClaims'
  >;

/** An {@link Occupant} on its way to a thread. Parts that many have in common are JSON, which the thread interns. */
export interface SentOccupant extends Omit<Occupant, 'allocatedResources'> {
  /** Without the ports of the group. */
  readonly resources: string;
  readonly ports: readonly AllocatedPort[] | undefined;
}

/** What has changed about the occupants of nodes. */
export interface OccupancyChange {
  readonly deleted: readonly Pick<Occupant, 'id' | 'nodeId'>[];
  readonly put: readonly SentOccupant[];
  /** What preemption and host volumes need to know about the jobs of `put`, as JSON by {@link versionKey}. */
  readonly outlines: ReadonlyMap<string, string>;
}

export const versionKey = ({ namespace, jobId, jobModifyIndex }: VersionOf): string =>
  `${namespace}\0${jobId}\0${jobModifyIndex}`;

/** Describes how the allocations with these ids differ between two states, as far as that matters to placement. */
export function occupancyChange(ids: Iterable<string>, before: StateReader, after: StateReader): OccupancyChange {
  const deleted: Pick<Occupant, 'id' | 'nodeId'>[] = [];
  const changed: Allocation[] = [];
  for (const id of ids) {
    const old = occupying(before.get(ALLOCATIONS, id));
    const current = occupying(after.get(ALLOCATIONS, id));
    if (old !== undefined && current !== undefined && isSameOccupant(old, current)) continue;
    if (old !== undefined) deleted.push({ id, nodeId: old.nodeId });
    if (current !== undefined) changed.push(current);
  }
  return { ...addedOccupants(changed, after), deleted };
}

/** Describes those of the allocations that hold resources. */
export function addedOccupants(allocations: readonly Allocation[], reader: StateReader): OccupancyChange {
  const put = allocations.filter((each) => !isClientTerminal(each)).map(sentOccupant);
  const outlines = new Map<string, string>();
  for (const occupant of put) {
    const key = versionKey(occupant);
    if (outlines.has(key)) continue;
    const job = { namespace: occupant.namespace, id: occupant.jobId };
    outlines.set(key, outlineOf(jobVersion(reader, job, occupant.jobModifyIndex) ?? readJob(reader, job)));
  }
  return { deleted: [], put, outlines };
}

const occupying = (allocation: Allocation | undefined): Allocation | undefined =>
  allocation === undefined || isClientTerminal(allocation) ? undefined : allocation;

/** Placement does not tell pending allocations from running ones. */
const statusOf = ({ clientStatus }: Allocation): string => (clientStatus === 'unknown' ? 'unknown' : 'running');

/** Reports of nodes leave `allocModifyIndex` as it is, and cannot change resources. */
const isSameOccupant = (a: Allocation, b: Allocation): boolean =>
  a.allocModifyIndex === b.allocModifyIndex &&
  a.jobModifyIndex === b.jobModifyIndex &&
  a.desiredStatus === b.desiredStatus &&
  statusOf(a) === statusOf(b);

function sentOccupant(allocation: Allocation): SentOccupant {
  const { id, name, nodeId, namespace, jobId, jobModifyIndex, taskGroup, desiredStatus } = allocation;
  const { allocatedResources, csiClaims } = allocation;
  const ports = allocatedResources?.shared?.ports;
  return {
    id,
    name,
    nodeId,
    namespace,
    jobId,
    jobModifyIndex,
    taskGroup,
    desiredStatus,
    clientStatus: statusOf(allocation),
    resources: JSON.stringify(allocatedResources === undefined ? null : withoutPorts(allocatedResources)),
    ports: ports?.length === 0 ? undefined : ports,
    ...(csiClaims && { csiClaims }),
  };
}

/** The networks of a group only repeat its ports. */
const withoutPorts = ({ tasks, shared }: AllocatedResources): AllocatedResources => ({
  tasks,
  shared: { diskMb: shared?.diskMb ?? 0, networks: [], ports: [] },
});

function outlineOf(job: Job | undefined): string {
  if (job === undefined) return 'null';
  const taskGroups = job.taskGroups.map(({ name, migrate, volumes }) => ({ name, migrate, volumes }));
  return JSON.stringify({ priority: job.priority, taskGroups });
}
