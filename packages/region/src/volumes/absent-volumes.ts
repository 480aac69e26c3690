import type { Allocation, Evaluation, Job, JobKey, TaskGroup } from '@steppe/domain';
import { allocationName, isTerminalAllocation, volumeName, type VolumeRequest } from '@steppe/domain/internal';
import {
  causeOf,
  ConditionCache,
  datacenterMatcher,
  isInPool,
  MAX_EXPLAINED_GROUPS,
  meets,
} from '@steppe/scheduler/internal';
import { EVALUATIONS, type StateReader } from '@steppe/state';
import { jobKey, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { allocationsOfJob, readJob } from '../scheduling/job-rows.js';
import {
  describeLocation,
  nodeSuffix,
  locationsIndex,
  volumeLocations,
  type VolumeLocation,
} from './volume-locations.js';

/** A group that lacks allocations. */
interface ShortGroup {
  readonly job: Job;
  readonly group: TaskGroup;
  /** The scheduler's metrics from its last attempt to place the group. */
  readonly failure: Evaluation['failedTgAllocs'][string] | undefined;
}

/** A job chooses how many volumes and allocations it has, and the search does not yield. */
const MAX_REQUESTS = 8;
const MAX_NAMES = 16;
/** A volume name that exists on more nodes than this is not treated as one node's data. */
const MAX_LOCATIONS = 64;
/** The operators that pin a group to nodes. Others can be costly to check. */
const OPERANDS: ReadonlySet<string> = new Set(['=', '==', 'is', '!=', 'not', 'is_set', 'is_not_set']);
const CONSTRAINED = 'excluded by a constraint';

/**
 * The volume that a group waits for, if it is on a node that the group cannot use. The scheduler does not record this,
 * because nothing evaluates a blocked job again when a drained node goes down or is collected.
 */
export function absentVolume(reader: StateReader, short: ShortGroup): VolumeLocation | undefined {
  const { job, group } = short;
  const requests = Object.values(group.volumes).filter(({ type }) => type === 'host');
  if (requests.length === 0) return undefined;
  const working = [...allocationsOfJob(reader, job)].filter(
    (each) => each.taskGroup === group.name && works(each, job),
  );
  const names = missingNames(short, working);
  const findAbsent = absenceFinder(reader, short, new Set(working.map(({ nodeId }) => nodeId)));
  for (const request of requests.slice(0, MAX_REQUESTS)) {
    for (const locations of choices(reader, short, request, names)) {
      const found = findAbsent(locations);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** Puts absent volumes first among the causes of an evaluation's placement failures. */
export function withAbsentVolumes(reader: StateReader, evaluation: Evaluation, job: Job): Evaluation {
  const failedGroups = job.taskGroups.filter(({ name }) => Object.hasOwn(evaluation.failedTgAllocs, name));
  const explained = failedGroups.slice(0, MAX_EXPLAINED_GROUPS).flatMap((group) => {
    const failure = evaluation.failedTgAllocs[group.name];
    const volume = absentVolume(reader, { job, group, failure });
    if (failure === undefined || volume === undefined) return [];
    const message = describeLocation(volume);
    // Reporting that the other nodes lack the volume would invite creating an empty one.
    const others = (failure.causes ?? []).filter(({ kind }) => kind !== 'volume' && kind !== 'nodes');
    const causes = [causeOf('absent-volume', 1, message, message + nodeSuffix(volume)), ...others];
    return [[group.name, { ...failure, causes }] as const];
  });
  return { ...evaluation, failedTgAllocs: { ...evaluation.failedTgAllocs, ...Object.fromEntries(explained) } };
}

/** Like {@link withAbsentVolumes} for a stored evaluation. One whose job no longer waits keeps its causes. */
export function withCurrentCauses(reader: StateReader, evaluation: Evaluation): Evaluation {
  const { namespace, jobId: id, status, blockedEval, failedTgAllocs } = evaluation;
  if (Object.keys(failedTgAllocs).length === 0) return evaluation;
  const job = readJob(reader, { namespace, id });
  if (job === undefined) return evaluation;
  // A system job without a feasible node has no blocked evaluation.
  const isCurrent =
    job.type === 'system'
      ? evaluation.modifyIndex >= job.jobModifyIndex
      : status === 'blocked' || reader.get(EVALUATIONS, blockedEval)?.status === 'blocked';
  return isCurrent ? withAbsentVolumes(reader, evaluation, job) : evaluation;
}

/** Changes whenever {@link withCurrentCauses} may give the same evaluations of a job other causes. */
export const currentCausesIndex = (reader: StateReader, key: JobKey): number =>
  readJob(reader, key)?.taskGroups.some(({ volumes }) => Object.keys(volumes).length > 0) ? locationsIndex(reader) : 0;

function works(allocation: Allocation, { type, jobModifyIndex }: Job): boolean {
  const { clientStatus, desiredStatus } = allocation;
  if (!isTerminalAllocation(allocation)) return clientStatus !== 'unknown';
  const hasFinished = clientStatus === 'complete' && desiredStatus === 'run';
  return type.endsWith('batch') && hasFinished && allocation.jobModifyIndex === jobModifyIndex;
}

/** The first names of a group that no working allocation has. */
function missingNames({ job, group, failure }: ShortGroup, working: readonly Allocation[]): readonly string[] {
  const present = new Set(working.map(({ name }) => name));
  const missing: string[] = [];
  for (let index = 0; index < (group.count ?? 1) && missing.length < MAX_NAMES; index += 1) {
    const name = allocationName(job.id, group.name, index);
    if (!present.has(name)) missing.push(name);
  }
  // Updates and canaries wait while their predecessors run.
  return missing.length === 0 && failure?.nodesExhausted === 0 ? [...present].slice(0, MAX_NAMES) : missing;
}

/** The volumes among which each allocation may choose. Names with the same choice share an entry. */
function* choices(
  reader: StateReader,
  { job, group }: ShortGroup,
  request: VolumeRequest,
  names: readonly string[],
): Generator<readonly VolumeLocation[]> {
  const claims = (request.sticky ? [...reader.find(VOLUME_CLAIMS, 'job', jobKey(job))] : []).filter(
    (claim) => claim.taskGroup === group.name && claim.volumeName === request.source,
  );
  const claimedBy = (owner: string | undefined): ReadonlySet<string> =>
    new Set(claims.filter((claim) => claim.allocationName === owner).map(({ volumeId }) => volumeId));
  for (const name of new Set(names.map((each) => volumeName(request, { name: each })))) {
    const all = volumeLocations(reader, { namespace: job.namespace, name });
    // Imported claims and those of earlier releases have no owner.
    for (const ids of [...names, undefined].map(claimedBy)) yield all.filter(({ volumeId }) => ids.has(volumeId));
    if (all.length <= MAX_LOCATIONS && names.some((each) => claimedBy(each).size === 0)) yield all;
  }
}

/**
 * Returns a function that picks the volume which is most likely to come back, unless the group could use one of them.
 * @param used - the nodes on which the group runs
 */
function absenceFinder(
  reader: StateReader,
  short: ShortGroup,
  used: ReadonlySet<string>,
): (locations: readonly VolumeLocation[]) => VolumeLocation | undefined {
  const { nodesExhausted = 0, causes = [] } = short.failure ?? {};
  const exclusionOf = exclusionFinder(reader, short);
  // Otherwise the constraint excludes every node, which is the better explanation.
  const lacksOnlyVolume = causes.some(({ kind }) => kind === 'volume');
  return (locations) => {
    const [absent, excluded]: [VolumeLocation[], VolumeLocation[]] = [[], []];
    let isServed = false;
    for (const location of locations) {
      const exclusion = exclusionOf(location.nodeId);
      if (exclusion !== undefined) excluded.push({ ...location, nodeStatus: exclusion });
      else if (location.nodeStatus !== 'ready') absent.push(location);
      else if (nodesExhausted === 0 && used.has(location.nodeId)) isServed = true;
      else return undefined;
    }
    const returning = absent.find(({ nodeStatus }) => nodeStatus !== 'removed');
    if (returning !== undefined || isServed || excluded.length === 0) return returning ?? absent[0];
    return excluded.find(({ nodeStatus }) => lacksOnlyVolume || nodeStatus !== CONSTRAINED);
  };
}

/** Returns a function that says why a group would not use a node even if it were ready. */
function exclusionFinder(reader: StateReader, { job, group }: ShortGroup): (nodeId: string) => string | undefined {
  const isInDatacenter = datacenterMatcher(job);
  const cache = new ConditionCache();
  const constraints = [job, group, ...group.tasks]
    .flatMap((owner) => owner.constraints)
    .filter(({ operand }) => OPERANDS.has(operand));
  return (nodeId) => {
    const node = reader.get(NODES, nodeId);
    if (node === undefined) return undefined;
    if (!isInPool(node, job)) return 'in another node pool';
    if (!isInDatacenter(node)) return 'in another datacenter';
    return constraints.every((constraint) => meets(constraint, node, cache)) ? undefined : CONSTRAINED;
  };
}
