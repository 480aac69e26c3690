import type { Evaluation, Job, Task } from '@steppe/domain';
import type { AllocMetric } from '@steppe/domain/internal';
import { TimeSlicer, type Clock, type MetricLabels, type Metrics, type MetricSource } from '@steppe/runtime';
import { EVALUATIONS, JOBS, type Leadership, type StateReader, type StateStore } from '@steppe/state';
import { REGION_METRICS } from '../metrics.js';
import type { NodeRegistry } from '../nodes/node-registry.js';
import { jobOfRow, readJob } from '../scheduling/job-rows.js';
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
    const slices = new TimeSlicer(clock);
    await this.#reportJobs(metrics, reader, slices);
    await this.#reportBlocked(metrics, reader, slices);
  }

  async #reportJobs(metrics: Target, reader: StateReader, slices: TimeSlicer): Promise<void> {
    const byStatus = { pending: 0, running: 0, dead: 0 };
    for (const row of reader.range(JOBS)) {
      if (slices.isOver) await slices.next();
      byStatus[row.status as keyof typeof byStatus] += 1;
      const job = jobOfRow(reader, row);
      if (this.#hasSeries(job)) reportSummary(metrics, reader, job);
    }
    for (const [status, count] of Object.entries(byStatus)) {
      metrics.setGauge(`${REGION_METRICS.jobStatus}.${status}`, count);
    }
  }

  async #reportBlocked(metrics: Target, reader: StateReader, slices: TimeSlicer): Promise<void> {
    const blocked = new BlockedResources();
    for (const evaluation of reader.find(EVALUATIONS, 'open', 'true')) {
      if (slices.isOver) await slices.next();
      const { status, namespace, jobId } = evaluation;
      const job = status === 'blocked' ? readJob(reader, { namespace, id: jobId }) : undefined;
      if (job === undefined) continue;
      const { cpu, memory } = blocked.add(evaluation, job);
      if (!this.#hasSeries(job)) continue;
      const labels = { job: jobId, namespace };
      metrics.setGauge(REGION_METRICS.blockedJobCpu, cpu, labels);
      metrics.setGauge(REGION_METRICS.blockedJobMemory, memory, labels);
    }
    blocked.reportClasses(metrics);
  }

  /** Differs from Nomad: dead children have none, because they pile up until they are garbage collected. */
  #hasSeries({ parentId, status, dispatched }: Job): boolean {
    return !(parentId !== '' && status === 'dead') && !(dispatched && this.#options.omitDispatched);
  }
}

const SUMMARY_GAUGES = (['Queued', 'Complete', 'Failed', 'Running', 'Starting', 'Lost', 'Unknown'] as const).map(
  (field) => ({ field, name: `${REGION_METRICS.jobSummary}.${field.toLowerCase()}` }),
);

function reportSummary(metrics: Target, reader: StateReader, job: Job): void {
  for (const [taskGroup, summary] of Object.entries(groupSummaries(reader, job))) {
    const labels = { job: job.id, namespace: job.namespace, task_group: taskGroup, ...childLabels(job) };
    for (const { field, name } of SUMMARY_GAUGES) metrics.setGauge(name, summary[field], labels);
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

  /** Adds the resources that an evaluation waits for to the exhausted node classes, and returns them. */
  add({ queuedAllocations, failedTgAllocs }: Evaluation, job: Job): Resources {
    const blocked: Resources = { cpu: 0, memory: 0 };
    for (const [name, metric] of Object.entries(failedTgAllocs)) {
      const ofGroup = blockedResourcesOf(job, name, { count: queuedAllocations[name] ?? 0, metric });
      blocked.cpu += ofGroup.cpu;
      blocked.memory += ofGroup.memory;
      this.#addToClasses(ofGroup, job, metric);
    }
    return blocked;
  }

  reportClasses(metrics: Target): void {
    for (const { cpu, memory, labels } of this.#byClass.values()) {
      metrics.setGauge(REGION_METRICS.blockedCpu, cpu, labels);
      metrics.setGauge(REGION_METRICS.blockedMemory, memory, labels);
    }
  }

  #addToClasses({ cpu, memory }: Resources, { nodePool }: Job, { nodesAvailable, classExhausted }: AllocMetric): void {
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
