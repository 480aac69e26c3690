import type { Job } from '@steppe/domain';
import { isTerminalAllocation, SCALING_EVENT_WIRE } from '@steppe/domain';
import { allocationsOfJob, scalingEvents } from '@steppe/region';
import type { Steps } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';

/** Counts of a group's non-terminal allocations, excluding canaries. The names are the API's. */
interface LiveCounts {
  Placed: number;
  Running: number;
  Healthy: number;
  Unhealthy: number;
}

/** The desired and actual counts of a job's groups, for `GET /v1/job/:id/scale`. */
export function* scaleStatus(reader: StateReader, job: Job): Steps<object> {
  const counts = yield* liveCounts(reader, job);
  return {
    JobID: job.id,
    Namespace: job.namespace,
    JobCreateIndex: job.createIndex,
    JobModifyIndex: job.modifyIndex,
    JobStopped: job.stop,
    TaskGroups: Object.fromEntries(
      job.taskGroups.map(({ name, count }) => {
        const events = scalingEvents(reader, job, name).map((event) => SCALING_EVENT_WIRE.encode(event));
        const Events = events.length === 0 ? null : events;
        return [name, { Desired: count ?? 1, ...(counts.get(name) ?? zeroCounts()), Events }];
      }),
    ),
  };
}

const zeroCounts = (): LiveCounts => ({ Placed: 0, Running: 0, Healthy: 0, Unhealthy: 0 });

function* liveCounts(reader: StateReader, job: Job): Steps<ReadonlyMap<string, LiveCounts>> {
  const groups = new Map<string, LiveCounts>();
  for (const allocation of allocationsOfJob(reader, job)) {
    yield;
    const { taskGroup, clientStatus, deploymentStatus } = allocation;
    if (isTerminalAllocation(allocation) || deploymentStatus?.canary === true) continue;
    const group = groups.get(taskGroup) ?? zeroCounts();
    groups.set(taskGroup, group);
    group.Placed += 1;
    if (clientStatus === 'running') group.Running += 1;
    if (deploymentStatus?.healthy === true) group.Healthy += 1;
    if (deploymentStatus?.healthy === false) group.Unhealthy += 1;
  }
  return groups;
}
