// Finds what must move, or be restored, when a node is removed.
import type { Allocation, ApiClient, Job, NodeListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  configuredVolume,
  configuredVolumesOf,
  listDynamicVolumes,
  readVolumeStatus,
  type KnownVolume,
} from '@steppe/apps/internal';
import { INGRESS_JOB, parseAppVolume } from '@steppe/domain/internal';
import type { Demand } from './find-room.js';
import { groupOf, sourcesOfJob, writtenSources } from './job-volumes.js';
import type { Move } from './move-volumes.js';

export interface NodeVolume {
  readonly volume: KnownVolume;
  /** The namespace that its successor gets. */
  readonly namespace: string;
  /** Whether a service should start on it again. */
  readonly isInUse: boolean;
  /** The current versions of the jobs whose allocations have written to it, also if they are stopped. */
  readonly jobs: readonly Job[];
}

export interface NodeWork {
  readonly volumes: readonly NodeVolume[];
  /** The configured volumes that no successor can replace, because no namespace or several write to them. */
  readonly fixed: readonly (KnownVolume & { readonly isInUse: boolean })[];
  readonly demands: readonly Demand[];
  /** The dynamic volumes of all nodes that have the name of one of `volumes`. */
  readonly namesakes: readonly KnownVolume[];
}

/** @param isMovedApart - chooses the jobs that their own commands move */
export async function readNodeWork(
  client: ApiClient,
  { nodeId, node }: { readonly nodeId: string; readonly node: NodeListStub | undefined },
  isMovedApart: (job: Job) => boolean,
): Promise<NodeWork> {
  const listed = (await client.get('/v1/node/{id}/allocations', { id: nodeId })) ?? [];
  const all = listed.filter(({ Namespace }) => Namespace !== INGRESS_JOB.namespace);
  const dynamic = await listDynamicVolumes(client, '*', ({ namespace }) => namespace !== INGRESS_JOB.namespace);
  const own = dynamic.filter((each) => each.nodeId === nodeId);
  const current = await readCurrent(client, all);
  const running = current.filter((each) => isWanted(each) && !isMovedApart(each.Job));
  const writersOf = (list: readonly Allocation[], name: string): readonly Allocation[] =>
    list.filter((each) => each.Job?.Type !== 'system' && writtenSources(each).includes(name));
  const isInUse = (name: string): boolean => writersOf(running, name).length > 0;
  const useOf = (name: string, namespace: string): Omit<NodeVolume, 'volume'> => ({
    namespace,
    isInUse: isInUse(name),
    jobs: writersOf(current, name).flatMap(({ Namespace, Job: job }) => (Namespace === namespace && job) || []),
  });

  const volumes: NodeVolume[] = own.map((volume) => ({ volume, ...useOf(volume.name, volume.namespace) }));
  const fixed: NodeWork['fixed'][number][] = [];
  const offered = node === undefined ? [] : configuredVolumesOf(node).filter(({ isReadOnly }) => !isReadOnly);
  // A node does not offer a volume that an interrupted move holds, but the allocations that have used it name it.
  for (const name of new Set([...offered.map((each) => each.name), ...all.flatMap(writtenSources)])) {
    const volume = configuredVolume(name, nodeId);
    if (dynamic.some((each) => each.name === name && (each.nodeId === nodeId || each.origin !== nodeId))) continue;
    if (parseAppVolume(name) !== undefined) continue;
    const status = await readVolumeStatus({ client }, volume).catch(() => undefined);
    // An old allocation may also name a volume that has been deleted since.
    const isGone = node !== undefined && !offered.some((each) => each.name === name) && status?.IsHeld !== true;
    if (isGone || status?.IsDirectory === false) continue;
    const [namespace, other] = new Set(writersOf(all, name).map(({ Namespace }) => Namespace));
    if (namespace === undefined || other !== undefined) fixed.push({ ...volume, isInUse: isInUse(name) });
    else volumes.push({ volume, ...useOf(name, namespace) });
  }
  const names = new Set(volumes.map(({ volume }) => volume.name));
  return {
    volumes,
    fixed,
    demands: await demandsOf(client, running, names),
    namesakes: dynamic.filter((each) => each.nodeId !== nodeId && names.has(each.name)),
  };
}

type CurrentAllocation = Allocation & { readonly Job: Job };

/** Finds the last allocation of each instance, and gives it the current version of its job. */
async function readCurrent(client: ApiClient, all: readonly Allocation[]): Promise<readonly CurrentAllocation[]> {
  const last = new Map(
    all.toSorted((a, b) => a.CreateIndex - b.CreateIndex).map((each) => [`${each.Namespace}/${each.Name}`, each]),
  );
  const current: CurrentAllocation[] = [];
  for (const allocation of last.values()) {
    const job = await unlessMissing(
      client.get('/v1/job/{id}', { namespace: allocation.Namespace, id: allocation.JobID }),
    );
    if (job !== undefined) current.push({ ...allocation, Job: job });
  }
  return current;
}

/** Whether an allocation is an instance of a service that runs on its node, or waits to return there. */
function isWanted(allocation: CurrentAllocation): boolean {
  const { Job: job, Name, NextAllocation, DesiredStatus } = allocation;
  if (job.Type !== 'service' || job.Stop || NextAllocation) return false;
  const index = Number(Name.slice(Name.lastIndexOf('[') + 1, -1));
  return (DesiredStatus === 'run' || sourcesOfJob(job).size > 0) && index < (groupOf(allocation)?.Count ?? 0);
}

async function demandsOf(
  client: ApiClient,
  allocations: readonly Allocation[],
  moved: ReadonlySet<string>,
): Promise<readonly Demand[]> {
  const demands = new Map<string, Demand>();
  for (const allocation of allocations) {
    const { Namespace: namespace, JobID: id, TaskGroup, NodeID, Job: job } = allocation;
    const [key, group] = [JSON.stringify([namespace, id, TaskGroup]), groupOf(allocation)];
    if (!job || group === undefined) continue;
    const isSpread = [job, group].some(({ Constraints }) =>
      Constraints?.some(({ Operand }) => Operand === 'distinct_hosts'),
    );
    const siblings = isSpread ? ((await client.get('/v1/job/{id}/allocations', { namespace, id })) ?? []) : [];
    const taken = siblings.filter((each) => each.TaskGroup === TaskGroup && each.ClientStatus === 'running');
    demands.set(key, {
      job,
      group,
      count: (demands.get(key)?.count ?? 0) + 1,
      followsVolumes: writtenSources(allocation).some((name) => moved.has(name)),
      avoided: [...new Set([NodeID, ...taken.map((each) => each.NodeID)])],
    });
  }
  return [...demands.values()];
}

/** The volume that an interrupted command has created in place of another. */
export const successorOf = ({ namesakes }: NodeWork, { volume, namespace }: NodeVolume): KnownVolume | undefined =>
  namesakes.find((each) => each.name === volume.name && each.namespace === namespace && each.origin === volume.origin);

/** Plans the moves to a node. @returns `undefined` if that node has other data under one of the names */
export async function planMoves(
  client: ApiClient,
  work: NodeWork,
  heir: NodeListStub,
): Promise<readonly Move[] | undefined> {
  const moves: Move[] = [];
  for (const each of work.volumes) {
    const { volume: from, namespace } = each;
    const successor = successorOf(work, each);
    if (successor !== undefined && successor.nodeId !== heir.ID) return undefined;
    const isTaken = work.namesakes.some(({ name, nodeId }) => name === from.name && nodeId === heir.ID);
    if (isTaken && successor === undefined) return undefined;
    const configured = configuredVolume(from.name, heir.ID);
    const target = await readVolumeStatus({ client }, configured).catch(() => undefined);
    const isFree = target === undefined || target.IsHeld || (target.IsEmpty && !target.Allocations?.length);
    if (!isFree && !(from.id === '' && (await readVolumeStatus({ client }, from).catch(() => undefined))?.IsHeld))
      return undefined;
    moves.push({ from, namespace, to: successor ?? (target && configured) });
  }
  return moves;
}
