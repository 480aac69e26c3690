import { isAppService, isIngress, marksOf, startsReplacementFirst } from '#app-marks';
import type { ApiClient } from '../api-client.js';
import type { Allocation, Job, TaskGroup } from '../generated/paths.js';
import { isLive, SpareCapacity } from './spare-capacity.js';

const INGRESS_WARNING =
  'The drain stops the ingress, and with it all domains and private addresses. Move it first with `steppe ingress enable -node=NODE`, in a namespace that it serves.';
const NO_ROOM =
  'No other node has room for its allocation here, which waits until one has, or this node is eligible again.';

interface Drain {
  readonly client: Pick<ApiClient, 'get'>;
  readonly capacity: SpareCapacity;
  readonly isForced: boolean;
}

/** An allocation on the drained node, which stands for its whole group. */
interface Drained {
  readonly allocation: Allocation;
  readonly job: Job;
  readonly group: TaskGroup;
}

/**
 * Returns a warning for each service that a drain of the node would take down, as far as the token can see. It rejects
 * only if the node's allocations cannot be listed. Any other failed request drops the warning that needs it.
 * @param options - `movesData`: the caller moves the host volumes and the ingress before the drain
 */
export async function readDrainWarnings(
  client: Pick<ApiClient, 'get'>,
  id: string,
  { isForced = false, movesData = false }: { readonly isForced?: boolean; readonly movesData?: boolean } = {},
): Promise<readonly string[]> {
  const live = ((await client.get('/v1/node/{id}/allocations', { id })) ?? []).filter(isLive);
  const groups = new Map(live.map((each) => [JSON.stringify([each.Namespace, each.JobID, each.TaskGroup]), each]));
  const drain = { client, capacity: new SpareCapacity(client, id), isForced };
  const warnings = new Set<string>();
  for (const allocation of groups.values()) {
    if (movesData && hasData(allocation)) continue;
    const warning = await readWarning(allocation, drain).catch(() => undefined);
    if (warning !== undefined) warnings.add(warning);
  }
  return [...warnings];
}

async function readWarning(allocation: Allocation, drain: Drain): Promise<string | undefined> {
  const { Namespace, JobID, Job: job } = allocation;
  if (isIngress(Namespace, JobID)) return INGRESS_WARNING;
  const group = job?.TaskGroups?.find(({ Name }) => Name === allocation.TaskGroup);
  if (job?.Type !== 'service' || group === undefined) return undefined;
  return (isAppService(marksOf(job)) ? appWarning : jobWarning)({ allocation, job, group }, drain);
}

const hostVolumesOf = ({ Volumes }: TaskGroup) => Object.values(Volumes ?? {}).filter(({ Type }) => Type === 'host');

const hasData = ({ Job: job, TaskGroup: name }: Allocation): boolean =>
  job?.TaskGroups?.some((group) => group.Name === name && hostVolumesOf(group).length > 0) === true;

async function jobWarning({ allocation, job, group }: Drained, { capacity }: Drain): Promise<string | undefined> {
  const stops = `The drain stops the group "${group.Name}" of the job "${job.ID}" in the namespace "${allocation.Namespace}".`;
  const volumes = hostVolumesOf(group);
  const index = allocation.Name.slice(allocation.Name.lastIndexOf('['));
  const sources = volumes.map(({ Source, PerAlloc }) => (PerAlloc ? Source + index : Source));
  if (volumes.length === 0) return (await capacity.reserve(job, allocation)) ? undefined : `${stops} ${NO_ROOM}`;
  if (!volumes.some(({ Sticky }) => Sticky) && (await capacity.hasVolumes(job, sources))) return undefined;
  return `${stops} Its host volume is on this node, so it cannot move, and waits until the node is eligible again.`;
}

async function appWarning(drained: Drained, drain: Drain): Promise<string | undefined> {
  const { allocation, job, group } = drained;
  const app = `the app "${job.ID}" in the namespace "${allocation.Namespace}"`;
  if (hostVolumesOf(group).length > 0)
    return `The drain stops ${app}. Its volume is on this node, so it is down until the node is eligible again.`;
  const reason = await explainOutage(drained, drain);
  return reason && `The drain stops ${group.Name === 'web' ? '' : `the process "${group.Name}" of `}${app}. ${reason}`;
}

/** Explains why a process will have no running instance for a while. Returns `undefined` if it will always have one. */
async function explainOutage({ allocation, job, group }: Drained, drain: Drain): Promise<string | undefined> {
  const all = await drain.client.get('/v1/job/{id}/allocations', { id: job.ID, namespace: allocation.Namespace });
  const instances = (all ?? []).filter(
    (each) => each.TaskGroup === group.Name && isLive(each) && each.DeploymentStatus?.Canary !== true,
  );
  const here = instances.filter(({ NodeID }) => NodeID === allocation.NodeID);
  const runsElsewhere = instances.some((each) => !here.includes(each) && each.ClientStatus === 'running');
  if (here.length === 0 || runsElsewhere) return undefined;
  if (!(await drain.capacity.reserve(job, allocation)))
    return 'No other node has room for it, so it is down until one has, or this node is eligible again.';
  if (drain.isForced) return 'A forced drain does not wait, so it is down until a replacement has started.';
  // Several instances move one at a time.
  if ((group.Count ?? 1) > 1 || startsFirst(job, group)) return undefined;
  return 'It has one instance and no canary, so it is down until its replacement has started.';
}

const startsFirst = (job: Job, { Update, Volumes, EphemeralDisk, Disconnect }: TaskGroup): boolean =>
  startsReplacementFirst(marksOf(job), {
    update: { canary: Update?.Canary ?? 0, maxParallel: Update?.MaxParallel ?? 0 },
    volumes: Volumes ?? {},
    ephemeralDisk: { sticky: EphemeralDisk?.Sticky === true, migrate: EphemeralDisk?.Migrate === true },
    disconnect: Disconnect ?? undefined,
  });
