import * as v from 'valibot';
import type { ClientStatus, NetworkStatus } from '../allocation/allocation.js';
import type { TaskEvent, TaskState } from '../allocation/task-state.js';
import {
  amount,
  count,
  fields,
  fieldsFor,
  jsonBytes,
  list,
  name,
  record,
  time,
  truncatedText,
  type Infer,
  type Schema,
} from '../schema/schema-parts.js';
import type { ConsulServiceParts } from '../service/service-registration.js';
import { VOLUME_STEPS } from '../volume/dynamic-volume.js';

// Jobs determine the sizes of most parts of a report, and a node sends the reports of many jobs in one call. Such parts
// are truncated, because rejecting the call would let one job block the reports of all others.

/** Half of what etcd accepts, so that servers can still write the row to stop the allocation. */
const MAX_STATUS_BYTES = 512 * 1_024;
const MAX_EVENTS = 10;
const MAX_DNS_ENTRIES = 64;
/** Far above the number of allocations that run on a node. */
export const MAX_REPORTED_ALLOCATIONS = 10_000;

const message = truncatedText(16 * 1_024);
const anyText = v.string();

const taskEvent = fieldsFor<TaskEvent>({
  type: message,
  timeMs: time,
  message,
  displayMessage: message,
  details: record(message, message),
});

const taskState = fieldsFor<TaskState>({
  state: v.picklist(['pending', 'running', 'dead']),
  failed: v.boolean(),
  restarts: count,
  lastRestartMs: time,
  startedAtMs: time,
  finishedAtMs: time,
  events: v.pipe(
    v.array(taskEvent),
    v.transform((events) => events.slice(-MAX_EVENTS)),
  ),
});

const dnsEntries: Schema<readonly string[]> = v.pipe(
  v.array(truncatedText(256)),
  v.transform((entries) => entries.slice(0, MAX_DNS_ENTRIES)),
);

const networkStatus = fieldsFor<NetworkStatus>({
  interfaceName: name,
  address: name,
  addressIpv6: name,
  dns: v.exactOptional(
    fieldsFor<NonNullable<NetworkStatus['dns']>>({ servers: dnsEntries, searches: dnsEntries, options: dnsEntries }),
  ),
});

/** The registry skips services that are too large or that the job does not declare. */
export const REPORTED_SERVICE = fields({
  id: anyText,
  serviceName: anyText,
  tags: list(anyText),
  address: anyText,
  port: v.fallback(amount, 0),
  /** Missing for the provider `nomad`. */
  consul: v.exactOptional(fieldsFor<ConsulServiceParts>({ meta: record(anyText, anyText), status: name })),
  /** The worst state of its checks. Missing without checks. */
  health: v.exactOptional(v.fallback(v.picklist(['pending', 'passing', 'warning', 'critical']), 'critical')),
});
/** An instance as its node reports it. */
export interface ReportedService extends Infer<typeof REPORTED_SERVICE> {}

/** What a node has decided about the health of an allocation. */
const HEALTH = fields({
  isHealthy: v.boolean(),
  atMs: time,
  /** The deployment for which it was decided, because each asks anew. Missing in old records of a node. */
  deploymentId: v.exactOptional(name),
});

/** Only servers set `lost` and `unknown`. */
const clientStatus: Schema<ClientStatus> = v.picklist(['pending', 'running', 'complete', 'failed']);

type TaskStates = Readonly<Record<string, TaskState>>;
const taskStates: Schema<TaskStates> = v.pipe(record(taskState, anyText), v.transform(withinSizeLimit));

export const ALLOC_REPORT = fields({
  id: name,
  clientStatus,
  clientDescription: message,
  taskStates,
  /** Missing if the group uses the node's network. */
  networkStatus: v.exactOptional(networkStatus),
  /** Whether the allocation is healthy; missing until its node has decided. */
  health: v.exactOptional(HEALTH),
  /** All services that the allocation offers now. Missing if it never offered any. */
  services: v.exactOptional(list<ReportedService>(REPORTED_SERVICE)),
});
/** Status of an allocation, as reported by its node. */
export interface AllocReport extends Infer<typeof ALLOC_REPORT> {}

export const VOLUME_REPORT = fields({
  id: name,
  step: v.picklist(VOLUME_STEPS),
  /** Empty if it succeeded. */
  problem: message,
  hostPath: message,
  capacityBytes: v.fallback(amount, 0),
});
/** A node's result for a `VolumeStep`. */
export interface VolumeReport extends Infer<typeof VOLUME_REPORT> {}

const AMOUNTS = fields({
  cpuMhz: amount,
  memoryBytes: amount,
});
export interface Amounts extends Infer<typeof AMOUNTS> {}

export const USAGE_REPORT = fields({
  host: AMOUNTS,
  /** Omits allocations that could not be measured. */
  allocations: list(fields({ id: name, ...AMOUNTS.entries }), MAX_REPORTED_ALLOCATIONS),
});
/** The latest measurements of a node. */
export interface UsageReport extends Infer<typeof USAGE_REPORT> {}

/** Drops the older events, then all events, then the states, until the rest fits. */
function withinSizeLimit(states: TaskStates): TaskStates {
  if (jsonBytes(states) <= MAX_STATUS_BYTES) return states;
  for (const kept of [1, 0]) {
    const smaller = Object.fromEntries(
      Object.entries(states).map(([task, state]) => [
        task,
        { ...state, events: state.events.slice(state.events.length - kept) },
      ]),
    );
    if (jsonBytes(smaller) <= MAX_STATUS_BYTES) return smaller;
  }
  return {};
}
