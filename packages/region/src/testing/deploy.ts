import { STORED_ALLOCATION_WIRE, type Allocation, type Deployment } from '@steppe/domain';
import { allocationName, DEPLOYMENT_TEXTS, DEPLOYMENT_WIRE, type GroupDeployment } from '@steppe/domain/internal';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';
import { writeInBatches } from '../scheduling/write-in-batches.js';
import type { RegionFixture } from './region-fixture.js';

export interface DeployOptions {
  readonly jobId?: string;
  readonly group?: Partial<GroupDeployment>;
  /** Default 2. */
  readonly count?: number;
  readonly isCanary?: boolean;
  readonly changes?: Partial<Deployment>;
}

/** Progress deadline of the groups of {@link deploy}. */
export const PROGRESS_MS = 60_000;

/** Writes a running deployment of a job's current version, with allocations on node `n1`, as a scheduler would. */
export async function deploy(region: RegionFixture, options: DeployOptions = {}): Promise<string> {
  const { jobId = 'web', count = 2, isCanary = false } = options;
  const job = region.job(jobId);
  if (job === undefined) throw new Error(`there is no job ${jobId}`);
  const { namespace, version, jobModifyIndex, modifyIndex, createIndex, taskGroups } = job;
  const { name: taskGroup = '' } = taskGroups[0] ?? {};
  const nowMs = region.clock.now();
  const id = region.random.uuid();
  const status = { healthy: undefined, timestampMs: 0, canary: true, modifyIndex: 0 };
  const allocations = Array.from(
    { length: count },
    (_, index): Allocation => ({
      ...STORED_ALLOCATION_WIRE.empty,
      id: region.random.uuid(),
      namespace,
      jobId,
      jobType: job.type,
      jobVersion: version,
      jobModifyIndex,
      taskGroup,
      name: allocationName(jobId, taskGroup, index),
      nodeId: 'n1',
      deploymentId: id,
      deploymentStatus: isCanary ? status : undefined,
      desiredStatus: 'run',
      clientStatus: 'running',
      createTimeMs: nowMs,
      modifyTimeMs: nowMs,
    }),
  );
  const group: GroupDeployment = {
    autoRevert: false,
    autoPromote: false,
    promoted: false,
    progressDeadlineMs: PROGRESS_MS,
    requireProgressByMs: nowMs + PROGRESS_MS,
    placedCanaries: isCanary ? allocations.map((each) => each.id) : [],
    desiredCanaries: isCanary ? count : 0,
    desiredTotal: count,
    placedAllocs: count,
    healthyAllocs: 0,
    unhealthyAllocs: 0,
    ...options.group,
  };
  await region.state.transact((tx) => {
    tx.put(DEPLOYMENTS, {
      ...DEPLOYMENT_WIRE.empty,
      id,
      namespace,
      jobId,
      jobVersion: version,
      jobModifyIndex,
      jobRowIndex: modifyIndex,
      jobCreateIndex: createIndex,
      taskGroups: { [taskGroup]: group },
      status: 'running',
      statusDescription: DEPLOYMENT_TEXTS.running,
      createTimeMs: nowMs,
      modifyTimeMs: nowMs,
      ...options.changes,
    });
  });
  await writeInBatches(allocations, async (batch) => {
    const { index } = await region.state.transact((tx) => {
      for (const allocation of batch) tx.put(ALLOCATIONS, allocation);
    });
    return index;
  });
  return id;
}
