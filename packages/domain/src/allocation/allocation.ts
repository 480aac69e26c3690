import { CSI_CLAIM_WIRE } from '../csi/claim.js';
import {
  duration,
  flag,
  integer,
  list,
  map,
  object,
  optional,
  text,
  textList,
  textMap,
  timestamp,
  unixTime,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { ALLOC_METRIC_WIRE } from './alloc-metric.js';
import { ALLOCATED_RESOURCES_WIRE } from './allocated-resources.js';
import { DNS_WIRE } from '../job/resources.js';
import { TASK_STATE_WIRE } from './task-state.js';

export type ClientStatus = 'pending' | 'running' | 'complete' | 'failed' | 'lost' | 'unknown';

const RESCHEDULE_EVENT_WIRE = wireSchema('RescheduleEvent', {
  rescheduleTimeMs: unixTime('RescheduleTime'),
  previousAllocId: text('PrevAllocID'),
  previousNodeId: text('PrevNodeID'),
  delayMs: duration('Delay'),
});
export type RescheduleEvent = WireOf<typeof RESCHEDULE_EVENT_WIRE>;

/** The reschedule history of an allocation. */
const RESCHEDULE_TRACKER_WIRE = wireSchema('RescheduleTracker', {
  events: list('Events', RESCHEDULE_EVENT_WIRE),
  /** `ok` or `no placement`. */
  lastReschedule: text('LastReschedule'),
});
export type RescheduleTracker = WireOf<typeof RESCHEDULE_TRACKER_WIRE>;

/** Changes requested by anything other than the allocation's scheduler. */
const DESIRED_TRANSITION_WIRE = wireSchema('DesiredTransition', {
  migrate: flag('Migrate'),
  reschedule: flag('Reschedule'),
  forceReschedule: flag('ForceReschedule'),
  noShutdownDelay: flag('NoShutdownDelay'),
});
export type DesiredTransition = WireOf<typeof DESIRED_TRANSITION_WIRE>;

/** A change of the client status, recorded for disconnected nodes. */
const ALLOC_STATE_WIRE = wireSchema('AllocState', {
  field: text('Field'),
  value: text('Value'),
  timeMs: unixTime('Time'),
});

/** Addresses of a group in its own network, as reported by its node. */
const NETWORK_STATUS_WIRE = wireSchema('AllocNetworkStatus', {
  /** Empty without a network of its own. */
  interfaceName: text('InterfaceName'),
  address: text('Address'),
  addressIpv6: text('AddressIPv6'),
  dns: object('DNS', DNS_WIRE),
});
export type NetworkStatus = WireOf<typeof NETWORK_STATUS_WIRE>;

/** The deployment health of an allocation, which its node sets once. */
const DEPLOYMENT_STATUS_WIRE = wireSchema('AllocDeploymentStatus', {
  /** `undefined` until the node has decided. */
  healthy: optional(flag('Healthy')),
  timestampMs: timestamp('Timestamp'),
  canary: flag('Canary'),
  modifyIndex: integer('ModifyIndex'),
});

const FIELDS = {
  id: text('ID'),
  evalId: text('EvalID'),
  /** `<job>.<group>[<index>]`. */
  name: text('Name'),
  namespace: text('Namespace'),
  nodeId: text('NodeID'),
  nodeName: text('NodeName'),
  jobId: text('JobID'),
  jobType: text('JobType'),
  jobVersion: integer('JobVersion'),
  taskGroup: text('TaskGroup'),
  /** {@link DesiredStatus}. */
  desiredStatus: text('DesiredStatus'),
  desiredDescription: text('DesiredDescription'),
  desiredTransition: object('DesiredTransition', DESIRED_TRANSITION_WIRE, { sparse: true }),
  /** {@link ClientStatus}. */
  clientStatus: text('ClientStatus'),
  clientDescription: text('ClientDescription'),
  taskStates: map('TaskStates', TASK_STATE_WIRE),
  networkStatus: object('NetworkStatus', NETWORK_STATUS_WIRE),
  allocStates: list('AllocStates', ALLOC_STATE_WIRE),
  /** The allocation that it replaces. */
  previousAllocation: text('PreviousAllocation'),
  /** The allocation that replaces it. */
  nextAllocation: text('NextAllocation'),
  followupEvalId: text('FollowupEvalID'),
  rescheduleTracker: object('RescheduleTracker', RESCHEDULE_TRACKER_WIRE),
  allocatedResources: object('AllocatedResources', ALLOCATED_RESOURCES_WIRE),
  metrics: object('Metrics', ALLOC_METRIC_WIRE, { sparse: true }),
  deploymentId: text('DeploymentID'),
  deploymentStatus: object('DeploymentStatus', DEPLOYMENT_STATUS_WIRE),
  /** The allocations that this one preempted. */
  preemptedAllocations: optional(textList('PreemptedAllocations')),
  /** The allocation that preempted this one. */
  preemptedByAllocation: optional(text('PreemptedByAllocation')),
  createTimeMs: unixTime('CreateTime'),
  modifyTimeMs: unixTime('ModifyTime'),
  /** Index of the last change by a server; changes reported by the node do not count. */
  allocModifyIndex: integer('AllocModifyIndex'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
};

/**
 * A task group of one job version, placed on a node. Servers control the desired state, and the node reports the actual
 * one. The JSON omits zero values.
 */
export const ALLOCATION_WIRE = wireSchema('Allocation', FIELDS);

/**
 * An allocation as it is stored. It refers to its job version by that version's own index, which no later job of the
 * same name has.
 */
export const STORED_ALLOCATION_WIRE = wireSchema({
  ...FIELDS,
  jobModifyIndex: integer('JobModifyIndex'),
  /** The namespace of each preempted or preempting allocation that is in another namespace, by ID. */
  preemptionNamespaces: optional(textMap('PreemptionNamespaces')),
  /** Set by the placement; missing without CSI volumes. */
  csiClaims: optional(list('CSIClaims', CSI_CLAIM_WIRE)),
  /** Set by a drain that starts the replacement first. The allocation runs on until it is marked for migration. */
  awaitsSuccessor: optional(flag('AwaitsSuccessor')),
});
export type Allocation = WireOf<typeof STORED_ALLOCATION_WIRE>;

type Statuses = Pick<Allocation, 'desiredStatus' | 'clientStatus'>;

/** Whether the desired status is terminal. */
export const isServerTerminal = ({ desiredStatus }: Pick<Allocation, 'desiredStatus'>): boolean =>
  desiredStatus === 'stop' || desiredStatus === 'evict';

/** Whether the client status is terminal: complete, failed or lost. */
export const isClientTerminal = ({ clientStatus }: Pick<Allocation, 'clientStatus'>): boolean =>
  clientStatus === 'complete' || clientStatus === 'failed' || clientStatus === 'lost';

export const isTerminalAllocation = (allocation: Statuses): boolean =>
  isServerTerminal(allocation) || isClientTerminal(allocation);

/** `<job>.<group>[<index>]`. */
export const allocationName = (jobId: string, group: string, index: number): string => `${jobId}.${group}[${index}]`;

/** The index in an allocation's name; -1 if it has none. */
export function allocationIndex({ name }: Pick<Allocation, 'name'>): number {
  const digits = /\[(\d+)\]$/.exec(name)?.[1];
  return digits === undefined ? -1 : Number(digits);
}
