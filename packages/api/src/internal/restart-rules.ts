// These rules keep a service up while `job restart` or the console restarts its allocations, and tell when one serves again.
import type { ApiClient } from '../api-client.js';
import type { Allocation, AllocationListStub, CheckResult, Deployment, TaskState } from '../generated/paths.js';
import { pause } from '../pause.js';
import { unlessNodeAway } from './optional-replies.js';

type Client = Pick<ApiClient, 'get'>;

const ENDED: ReadonlySet<string> = new Set(['successful', 'cancelled', 'failed']);
/** The results of checks are not in the state, so no blocking query can wait for them. */
const POLL_MS = 500;
const NS_PER_MS = 1e6;
/** The default of `healthy_deadline`, for a group without an `update` block. */
const DEADLINE_NS = 300e9;

/** Says why a restart skips an allocation. Returns `undefined` for one that it restarts. */
export function reasonNotToRestart({
  ClientStatus,
  DesiredStatus,
  NextAllocation,
}: AllocationListStub): string | undefined {
  if (DesiredStatus !== 'run') return 'it is stopping';
  if (ClientStatus !== 'running') return `its status is "${ClientStatus}"`;
  return NextAllocation ? `it has been replaced by "${NextAllocation}"` : undefined;
}

/** Finds a deployment that forbids a restart, because it is replacing the allocations of the job. */
export async function findActiveDeployment(
  client: Client,
  job: { readonly id: string; readonly namespace: string },
): Promise<Deployment | undefined> {
  const deployments = await client.get('/v1/job/{id}/deployments', { ...job, all: true });
  return deployments.find(({ Status }) => !ENDED.has(Status));
}

export interface Recovery {
  readonly id: string;
  readonly namespace: string;
  /** The tasks that restart. An empty list stands for all that are running. */
  readonly tasks?: readonly string[];
  readonly signal: AbortSignal;
}

/**
 * Restarts an allocation, and waits until it is healthy by the `update` block of its group: its tasks have started
 * again, its checks have passed since then, and both have held for `min_healthy_time`.
 * @param restart - sends the requests that restart it; `undefined` for one that has just started anyway
 * @throws an `Error` if the allocation fails or stops, or is not healthy within `healthy_deadline`
 */
export async function restartUntilHealthy(
  client: Client,
  recovery: Recovery,
  restart: (() => Promise<unknown>) | undefined,
): Promise<void> {
  const { id, namespace, tasks = [], signal } = recovery;
  // Nomad wants the namespace of an allocation, although the ID is enough for Steppe.
  const key = { id, namespace };
  const read = (): Promise<Allocation> => client.get('/v1/allocation/{id}', key, { signal });
  const before = await read();
  const group = before.Job?.TaskGroups?.find(({ Name }) => Name === before.TaskGroup);
  const { MinHealthyTime, HealthyDeadline, HealthCheck } = group?.Update ?? {};
  const services = [group, ...(group?.Tasks ?? [])].flatMap((owner) => owner?.Services ?? []);
  const hasChecks = HealthCheck !== 'task_states' && services.some(({ Checks }) => (Checks ?? []).length > 0);
  const readChecks = async (): Promise<readonly CheckResult[]> =>
    hasChecks ? Object.values((await client.get('/v1/client/allocation/{id}/checks', key, { signal })) ?? {}) : [];
  // A restart does not begin on a node that is away. For a wait alone, such a node must later show at least one check.
  const checkCount = (await (restart === undefined ? unlessNodeAway(readChecks()) : readChecks()))?.length ?? 1;
  const restarted = Object.entries(before.TaskStates ?? {}).filter(
    ([name, { State }]) => State === 'running' && (tasks.length === 0 || tasks.includes(name)),
  );
  await restart?.();

  const deadline = performance.now() + (HealthyDeadline || DEADLINE_NS) / NS_PER_MS;
  let healthy: { readonly starts: string; readonly sinceMs: number } | undefined;
  for (; ; await pause(POLL_MS, signal)) {
    const now = await read();
    if (now.DesiredStatus !== 'run') throw new Error('it has been stopped');
    if (now.ClientStatus === 'complete') return;
    if (!['running', 'pending'].includes(now.ClientStatus)) throw new Error(`its status is "${now.ClientStatus}"`);
    const startTimes = restarted.map(([name, earlier]) => newStartMs(restart && earlier, now.TaskStates?.[name]));
    const problem = startTimes.some(Number.isNaN)
      ? 'its tasks are not running'
      : checkProblem(await unlessNodeAway(readChecks()), checkCount, Math.max(0, ...startTimes));
    const [starts, nowMs] = [startTimes.join(), performance.now()];
    if (problem !== undefined) healthy = undefined;
    else if (healthy?.starts !== starts) healthy = { starts, sinceMs: nowMs };
    if (healthy !== undefined && nowMs - healthy.sinceMs >= (MinHealthyTime ?? 0) / NS_PER_MS) return;
    if (nowMs > deadline)
      throw new Error(
        `it is not healthy within the healthy_deadline of its group: ${problem ?? 'it has only just recovered'}`,
      );
  }
}

/** Waits in the same way for an allocation whose tasks have just started. */
export const awaitHealthy = (client: Client, recovery: Recovery): Promise<void> =>
  restartUntilHealthy(client, recovery, undefined);

/** The time of a task's new start by its node's clock, or `NaN` if it has had none or is waiting for another. */
const newStartMs = (before: TaskState | undefined, now: TaskState | undefined): number =>
  now === undefined || now.State === 'pending' || now.StartedAt === before?.StartedAt
    ? Number.NaN
    : Date.parse(now.StartedAt ?? '');

function checkProblem(
  checks: readonly CheckResult[] | undefined,
  expected: number,
  startMs: number,
): string | undefined {
  if (checks === undefined) return 'its node does not answer';
  // The checks of a task's services disappear while it restarts.
  if (checks.length < expected) return 'its checks are not running';
  // The checks of a group keep their results through a restart, so an earlier success proves nothing.
  const failing = checks.find(
    ({ Mode, Status, Timestamp = 0 }) => Mode !== 'readiness' && (Status !== 'success' || Timestamp * 1_000 <= startMs),
  );
  return failing && `its check "${failing.Check ?? ''}" has not passed`;
}
