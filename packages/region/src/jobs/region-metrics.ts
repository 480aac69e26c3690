import type { AllocMetric, Job, Task } from '@steppe/domain';
import type { Clock, MetricLabels, Metrics, MetricSource } from '@steppe/runtime';
import { TimeSlicer } from '@steppe/runtime';
import type { Leadership, StateReader, StateStore } from '@steppe/state';
import { JOBS } from '@steppe/state';
import { REGION_METRICS } from '../metrics.js';
import type { NodeRegistry } from '../nodes/node-registry.js';
import { evaluationsOfJob, jobOfRow } from '../scheduling/job-rows.js';
import { childLabels } from '../launches/child-labels.js';
import { groupSummaries } from './job-summary.js';

export interface RegionMetricsOptions {
  /** `telemetry.disable_dispatched_job_summary_metrics`. */
  readonly omitDispatched: boolean;
}

export interface RegionMetricsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly nodes: Pick<NodeRegistry, 'activeHeartbeats'>;
  readonly clock: Clock;
}

type Target = Pick<Metrics, 'setGauge'>;

/** Counts the region's jobs and allocations when metrics are read. Only the leader does so, as all servers have the same jobs. */
export class RegionMetrics implements MetricSource {
  readonly name = 'region';
  readonly #options: RegionMetricsOptions;
  readonly #deps: RegionMetricsDeps;

  constructor(options: RegionMetricsOptions, deps: RegionMetricsDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async collect(metrics: Target): Promise<void> {
    const { state, leadership, nodes, clock } = this.#deps;
    metrics.setGauge(REGION_METRICS.heartbeatActive, nodes.activeHeartbeats);
    metrics.setGauge(REGION_METRICS.lastIndex, state.index);
    metrics.setGauge(REGION_METRICS.snapshotIndex, state.index);
    metrics.setGauge(REGION_METRICS.peers, leadership.peers().length);
    if (!leadership.isLeader) return;
    const reader = state.snapshot();
    const turns = new TimeSlicer(clock);
    const blocked = new BlockedResources();
    const byStatus = { pending: 0, running: 0, dead: 0 };
    for (const row of reader.rows(JOBS)) {
      if (turns.isOver) await turns.next();
      byStatus[row.status as keyof typeof byStatus] += 1;
      const job = jobOfRow(reader, row);
      if (job.dispatched && this.#options.omitDispatched) continue;
      reportSummary(metrics, reader, job);
      blocked.report(metrics, reader, job);
    }
    blocked.reportClasses(metrics);
    for (const [status, count] of Object.entries(byStatus)) {
      metrics.setGauge(`${REGION_METRICS.jobStatus}.${status}`, count);
    }
  }
}

function reportSummary(metrics: Target, reader: StateReader, job: Job): void {
  for (const [taskGroup, summary] of Object.entries(groupSummaries(reader, job))) {
    const labels = { job: job.id, namespace: job.namespace, task_group: taskGroup, ...childLabels(job) };
    for (const [status, count] of Object.entries(summary)) {
      metrics.setGauge(`${REGION_METRICS.jobSummary}.${status.toLowerCase()}`, count, labels);
    }
  }
}

/** Resources that blocked evaluations wait for. */
interface Resources {
  cpu: number;
  memory: number;
}

/** Sums the resources that blocked evaluations wait for, by node class, datacenter and node pool. */
class BlockedResources {
  readonly #byClass = new Map<string, Resources & { readonly labels: MetricLabels }>();

  /** Reports the resources that a job is blocked on, and adds them to the exhausted node classes. */
  report(metrics: Target, reader: StateReader, job: Job): void {
    for (const { status, queuedAllocations, failedTgAllocs } of evaluationsOfJob(reader, job)) {
      if (status !== 'blocked') continue;
      const blocked: Resources = { cpu: 0, memory: 0 };
      for (const [name, metric] of Object.entries(failedTgAllocs)) {
        const ofGroup = blockedResourcesOf(job, name, { count: queuedAllocations[name] ?? 0, metric });
        blocked.cpu += ofGroup.cpu;
        blocked.memory += ofGroup.memory;
        this.#add(ofGroup, job, metric);
      }
      const labels = { job: job.id, namespace: job.namespace };
      metrics.setGauge(REGION_METRICS.blockedJobCpu, blocked.cpu, labels);
      metrics.setGauge(REGION_METRICS.blockedJobMemory, blocked.memory, labels);
    }
  }

  reportClasses(metrics: Target): void {
    for (const { cpu, memory, labels } of this.#byClass.values()) {
      metrics.setGauge(REGION_METRICS.blockedCpu, cpu, labels);
      metrics.setGauge(REGION_METRICS.blockedMemory, memory, labels);
    }
  }

  #add({ cpu, memory }: Resources, { nodePool }: Job, { nodesAvailable, classExhausted }: AllocMetric): void {
    const classes = Object.keys(classExhausted);
    for (const datacenter of Object.keys(nodesAvailable)) {
      // Nodes without a class are not counted by class.
      for (const nodeClass of classes.length === 0 ? [''] : classes) {
        const labels = { datacenter, node_class: nodeClass, node_pool: nodePool };
        const key = JSON.stringify(labels);
        const known = this.#byClass.get(key) ?? { cpu: 0, memory: 0, labels };
        known.cpu += cpu;
        known.memory += memory;
        this.#byClass.set(key, known);
      }
    }
  }
}

/** Only resources that are exhausted count. */
function blockedResourcesOf(
  { taskGroups }: Job,
  group: string,
  { count, metric }: { readonly count: number; readonly metric: AllocMetric },
): Resources {
  const tasks = taskGroups.find(({ name }) => name === group)?.tasks ?? [];
  const sum = (dimension: 'cpu' | 'memory', of: (resources: Task['resources']) => number | undefined): number =>
    dimension in metric.dimensionExhausted
      ? count * tasks.reduce((total, { resources }) => total + (of(resources) ?? 0), 0)
      : 0;
  return {
    cpu: sum('cpu', (resources) => resources?.cpu),
    memory: sum('memory', (resources) => resources?.memoryMb),
  };
}
