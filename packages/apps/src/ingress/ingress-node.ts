// Chooses the node of the ingress, and the memory that it gets there.
import type { AllocationListStub, ApiClient, Node } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import { DEFAULT_MEMORY, type NewSettings } from '#ingress-job';
import { watchUntil } from '#workstation';
import { hasEnded } from '../apply/batch-allocation.js';
import { planJob } from '../apply/register-job.js';
import { hasSandbox } from '../built-in/built-in-job.js';
import { appError } from '../errors.js';
import { ingressJob, type IngressPlacement } from './ingress-job.js';
import type { IngressRequest } from './ingress-request.js';
import type { IngressSession } from './ingress-session.js';

const MIN_FITTED_MEMORY = 256;
const MAX_MEMORY_FRACTION = 0.4;

const isUsable = ({ Status, SchedulingEligibility }: Pick<Node, 'Status' | 'SchedulingEligibility'>): boolean =>
  Status === 'ready' && SchedulingEligibility === 'eligible';

/**
 * Chooses the requested node, or else the current one, or else the oldest usable one, preferably in the default pool.
 * The ingress never moves by itself, because DNS records point at its node.
 * @throws APP_REFUSED if that node cannot run the ingress
 */
export async function chooseNode(
  client: ApiClient,
  request: IngressRequest,
  current: string | undefined,
): Promise<Node> {
  const id = await chooseNodeId(client, request, current);
  if (id === undefined)
    throw appError('APP_REFUSED', 'The region has no node that is ready and eligible; see `steppe node status`.');
  const node = await unlessMissing(client.get('/v1/node/{id}', { id }));
  if (node !== undefined && (isUsable(node) || (id === current && node.Status === 'ready' && !node.Drain))) return node;
  const state = node === undefined ? 'gone' : node.Status === 'ready' ? 'not eligible' : node.Status;
  throw appError(
    'APP_REFUSED',
    `The node ${id.slice(0, 8)} is ${state}. Pass -node with another one, to move the ingress there; see \`steppe node status\`.`,
  );
}

async function chooseNodeId(
  client: ApiClient,
  { node: given, findNode }: IngressRequest,
  current: string | undefined,
): Promise<string | undefined> {
  const usable = (await client.get('/v1/nodes', {})).filter(isUsable);
  if (given !== undefined) {
    const [named, namesake] = usable.filter(({ Name }) => Name === given);
    return named !== undefined && namesake === undefined ? named.ID : findNode(given);
  }
  const [preferred] = usable.toSorted(
    (a, b) => Number(b.NodePool === 'default') - Number(a.NodePool === 'default') || a.CreateIndex - b.CreateIndex,
  );
  return current ?? preferred?.ID;
}

/**
 * The controller needs the sandbox, and without the controller any job could take a domain.
 * @param alternative - a further remedy, which is appended to the message
 * @throws APP_REFUSED if the node has no sandbox
 */
export function requireSandbox(node: Node, alternative = ''): void {
  if (hasSandbox(node)) return;
  throw appError(
    'APP_REFUSED',
    `The ingress needs the sandbox of the node driver for its controller, and the node ${oneLine(node.Name)} has none. Run its agent as root on Linux, with "sandbox" in allowed_isolation, or choose another node with \`steppe ingress enable -node=NODE\`.${alternative}`,
  );
}

const listAllocations = async (client: ApiClient): Promise<readonly AllocationListStub[]> =>
  (await unlessMissing(client.get('/v1/job/{id}/allocations', INGRESS_JOB))) ?? [];

/** The allocation of the ingress that serves now. A canary does not count. */
export const findRunning = async (client: ApiClient): Promise<AllocationListStub | undefined> =>
  (await listAllocations(client)).find(
    ({ ClientStatus, DesiredStatus, DeploymentStatus }) =>
      ClientStatus === 'running' && DesiredStatus === 'run' && DeploymentStatus?.Canary !== true,
  );

/** Waits for the allocations that are stopping on a node, because they still hold the ports and the memory. */
export async function awaitStopped(session: IngressSession, nodeId: string): Promise<void> {
  const { client, report } = session;
  const isFree = (all: readonly AllocationListStub[]): boolean =>
    all.every((each) => each.NodeID !== nodeId || each.DesiredStatus === 'run' || hasEnded(each));
  if (isFree(await listAllocations(client))) return;
  report({ type: 'progress', message: 'Waiting for the earlier ingress to stop' });
  await watchUntil(session, (options) => client.watch('/v1/job/{id}/allocations', INGRESS_JOB, options), isFree);
}

export const defaultMemory = ({ NodeResources }: Node): number =>
  Math.min(DEFAULT_MEMORY, Math.floor((NodeResources?.Memory?.MemoryMB ?? Infinity) * MAX_MEMORY_FRACTION));

/** Halves the proxy's memory until the job fits on its node without preempting anything, or the minimum is reached. */
export async function fitMemory(
  client: ApiClient,
  settings: NewSettings,
  placement: IngressPlacement,
): Promise<IngressPlacement> {
  if (placement.memory <= MIN_FITTED_MEMORY) return placement;
  const { FailedTGAllocs, Annotations } = await planJob(client, ingressJob(settings, placement).Job);
  const isShort = Object.values(FailedTGAllocs ?? {}).some(
    (each) => each?.DimensionExhausted?.['memory'] !== undefined,
  );
  if (!isShort && (Annotations?.PreemptedAllocs ?? []).length === 0) return placement;
  return fitMemory(client, settings, {
    ...placement,
    memory: Math.max(MIN_FITTED_MEMORY, Math.floor(placement.memory / 2)),
  });
}
