import type { Allocation, Job, TaskGroup } from '@steppe/domain';
import { ALLOCATION_WIRE, withPreemptionNamespaces } from '@steppe/domain/internal';
import { claimsFor } from '../csi/claims.js';
import type { Placement } from './node-stack.js';

/** Creates an allocation that is to start on the selected node. */
export function newAllocation(
  {
    id,
    name,
    evalId,
    group,
    found: { node, resources, metric, preempted },
  }: {
    readonly id: string;
    readonly name: string;
    readonly evalId: string;
    readonly group: TaskGroup;
    readonly found: Placement;
  },
  job: Job,
): Allocation {
  const csiClaims = claimsFor(group, name);
  const allocation: Allocation = {
    ...ALLOCATION_WIRE.empty,
    id,
    evalId,
    name,
    namespace: job.namespace,
    nodeId: node.id,
    nodeName: node.name,
    jobId: job.id,
    jobType: job.type,
    jobVersion: job.version,
    jobModifyIndex: job.jobModifyIndex,
    taskGroup: group.name,
    desiredStatus: 'run',
    clientStatus: 'pending',
    allocatedResources: resources,
    metrics: metric,
    ...(csiClaims && { csiClaims }),
    ...(preempted && { preemptedAllocations: preempted.map((each) => each.id) }),
  };
  return preempted === undefined ? allocation : withPreemptionNamespaces(allocation, preempted);
}
