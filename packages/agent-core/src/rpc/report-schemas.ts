import type { AllocReport, ReportedService, TaskEvent, TaskState, VolumeReport } from '@steppe/domain';
import * as v from 'valibot';
import type { Schema } from './schema-parts.js';
import { amount, count, fields, jsonBytes, name, record, time, truncatedText } from './schema-parts.js';

// Jobs determine the sizes of most parts of a report, and a node sends the reports of many jobs in one call. Such parts
// are truncated, because rejecting the call would let one job block the reports of all others.

type NetworkStatus = NonNullable<AllocReport['networkStatus']>;

/** Half of what etcd accepts, so that servers can still write the row to stop the allocation. */
const MAX_STATUS_BYTES = 512 * 1_024;
const MAX_EVENTS = 10;
const MAX_DNS_ENTRIES = 64;

const message = truncatedText(16 * 1_024);
const anyText = v.string();

const taskEvent = fields<TaskEvent>({
  type: message,
  timeMs: time,
  message,
  displayMessage: message,
  details: record(message, message),
});

const taskState = fields<TaskState>({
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

const networkStatus = fields<NetworkStatus>({
  interfaceName: name,
  address: name,
  addressIpv6: name,
  dns: v.exactOptional(
    fields<NonNullable<NetworkStatus['dns']>>({ servers: dnsEntries, searches: dnsEntries, options: dnsEntries }),
  ),
});

/** The registry skips services that are too large or that the job does not declare. */
const service = fields<ReportedService>({
  id: anyText,
  serviceName: anyText,
  tags: v.array(anyText),
  address: anyText,
  port: v.fallback(amount, 0),
  consul: v.exactOptional(
    fields<NonNullable<ReportedService['consul']>>({ meta: record(anyText, anyText), status: name }),
  ),
  health: v.exactOptional(v.fallback(v.picklist(['pending', 'passing', 'warning', 'critical']), 'critical')),
});

export const allocReport: Schema<AllocReport> = fields<AllocReport>({
  id: name,
  // Only servers set `lost` and `unknown`.
  clientStatus: v.picklist(['pending', 'running', 'complete', 'failed']),
  clientDescription: message,
  taskStates: v.pipe(record(taskState, anyText), v.transform(withinSizeLimit)),
  networkStatus: v.exactOptional(networkStatus),
  health: v.exactOptional(
    fields<NonNullable<AllocReport['health']>>({
      isHealthy: v.boolean(),
      atMs: time,
      deploymentId: v.exactOptional(name),
    }),
  ),
  services: v.exactOptional(v.array(service)),
});

export const volumeReport = fields<VolumeReport>({
  id: name,
  step: v.picklist(['create', 'keep', 'delete']),
  problem: message,
  hostPath: message,
  capacityBytes: v.fallback(amount, 0),
});

/** Drops the older events, then all events, then the states, until the rest fits. */
function withinSizeLimit(states: AllocReport['taskStates']): AllocReport['taskStates'] {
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
