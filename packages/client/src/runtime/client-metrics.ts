import { totalsOf } from '@steppe/domain/internal';
import type { MetricLabels, Metrics, MetricSource } from '@steppe/runtime';
import type { AllocationState } from '../alloc/allocations.js';
import { CLIENT_METRICS } from '../metrics.js';
import type { ClientRuntime, OwnNode } from './client-runtime.js';

export interface ClientMetricsOptions extends TaskLabelOptions {
  /** `telemetry.publish_node_metrics`. */
  readonly publishNodeMetrics: boolean;
  /** `telemetry.publish_allocation_metrics`: adds several metrics for each task. */
  readonly publishAllocationMetrics: boolean;
}

type Target = Omit<Metrics, 'addSample'>;
type Values = Partial<Record<keyof typeof CLIENT_METRICS, number>>;

const MIB = 1_048_576;

interface TaskLabelOptions {
  /** `telemetry.include_alloc_metadata_in_metrics`: the `meta` of a task, its group and its job becomes labels. */
  readonly includeAllocMetadataInMetrics?: boolean;
  /** `telemetry.allowed_metadata_keys_in_metrics`: the keys to include; all if empty. */
  readonly allowedMetadataKeysInMetrics?: readonly string[];
}

/** Measures the node, its allocations and their tasks when metrics are read. */
export class ClientMetrics implements MetricSource {
  readonly name = 'client';
  readonly #options: ClientMetricsOptions;
  readonly #client: Pick<ClientRuntime, 'node' | 'allocations' | 'usage' | 'hostUsage'>;

  constructor(
    options: ClientMetricsOptions,
    client: Pick<ClientRuntime, 'node' | 'allocations' | 'usage' | 'hostUsage'>,
  ) {
    this.#options = options;
    this.#client = client;
  }

  async collect(metrics: Target): Promise<void> {
    const node = this.#client.node();
    if (node === undefined) return;
    const labels = labelsOf(node);
    const allocations = this.#client.allocations();
    const running = allocations.filter(({ clientStatus }) => clientStatus === 'pending' || clientStatus === 'running');
    set(metrics, countsOf(allocations), labels);
    reportResources(metrics, node, running, labels);
    const { publishAllocationMetrics, publishNodeMetrics } = this.#options;
    if (publishAllocationMetrics) {
      for (const allocation of allocations) countTasks(metrics, allocation, this.#options);
      await Promise.all(running.map((allocation) => this.#reportTasks(metrics, allocation)));
    }
    if (publishNodeMetrics) await this.#reportHost(metrics, node, labels);
  }

  async #reportTasks(metrics: Target, state: AllocationState): Promise<void> {
    const { id, allocatedResources } = state.allocation;
    // The allocation may have been removed in the meantime.
    const usage = await this.#client.usage(id).catch(() => undefined);
    for (const [task, load] of Object.entries(usage?.tasks ?? {})) {
      const { cpu, memory } = allocatedResources?.tasks[task] ?? {};
      const values: Values = {
        taskCpuAllocated: cpu?.cpuShares ?? 0,
        taskCpuTicks: load.cpuTicks,
        taskCpuPercent: load.cpuPercent,
        taskCpuUser: load.userPercent,
        taskCpuSystem: load.systemPercent,
        taskMemoryAllocated: (memory?.memoryMb ?? 0) * MIB,
        taskMemoryRss: load.memoryBytes,
        ...(load.runtime && {
          taskHeapUsed: load.runtime.heapUsedBytes,
          taskHeapLimit: load.runtime.heapLimitBytes,
          taskEventLoopDelayP50: load.runtime.eventLoopDelayP50Ms,
          taskEventLoopDelayP99: load.runtime.eventLoopDelayP99Ms,
          taskEventLoopDelayMax: load.runtime.eventLoopDelayMaxMs,
        }),
      };
      set(metrics, values, taskLabels(state, task, this.#options));
    }
  }

  async #reportHost(metrics: Target, node: OwnNode, labels: MetricLabels): Promise<void> {
    const { uptimeSeconds, memory, cpus, disks } = await this.#client.hostUsage();
    const { cpuShares } = node.resources;
    const values: Values = {
      uptime: uptimeSeconds,
      hostMemoryTotal: memory.totalBytes,
      hostMemoryAvailable: memory.availableBytes,
      hostMemoryUsed: memory.usedBytes,
      hostMemoryFree: memory.freeBytes,
    };
    set(metrics, values, labels);
    for (const { name, userPercent, systemPercent, idlePercent } of cpus) {
      const load: Values = {
        hostCpuTotal: 100 - idlePercent,
        hostCpuTotalPercent: 100 - idlePercent,
        hostCpuUser: userPercent,
        hostCpuSystem: systemPercent,
        hostCpuIdle: idlePercent,
        hostCpuTicks: ((cpuShares / cpus.length) * (100 - idlePercent)) / 100,
      };
      set(metrics, load, { ...labels, cpu: name });
    }
    for (const disk of disks) {
      const usage: Values = {
        hostDiskSize: disk.sizeBytes,
        hostDiskUsed: disk.usedBytes,
        hostDiskAvailable: disk.availableBytes,
        hostDiskUsedPercent: disk.usedPercent,
        hostDiskInodesPercent: disk.inodesUsedPercent,
      };
      set(metrics, usage, { ...labels, disk: disk.device });
    }
  }
}

const labelsOf = (node: OwnNode): MetricLabels => ({
  datacenter: node.datacenter,
  node_class: node.nodeClass === '' ? 'none' : node.nodeClass,
  node_id: node.id,
  node_pool: node.nodePool,
  node_scheduling_eligibility: node.schedulingEligibility,
  node_status: node.status,
});

/** Counts how often each task was started, restarted, completed and failed. */
function countTasks(metrics: Target, allocation: AllocationState, options: TaskLabelOptions): void {
  for (const [task, { state, failed, restarts, startedAtMs }] of Object.entries(allocation.taskStates)) {
    const labels = taskLabels(allocation, task, options);
    if (startedAtMs > 0) metrics.incrCounter(CLIENT_METRICS.taskRunning, restarts + 1, labels);
    if (restarts > 0) metrics.incrCounter(CLIENT_METRICS.taskRestarted, restarts, labels);
    if (state === 'dead') metrics.incrCounter(CLIENT_METRICS[failed ? 'taskFailed' : 'taskComplete'], 1, labels);
  }
}

function set(metrics: Target, values: Values, labels: MetricLabels): void {
  for (const [name, value] of Object.entries(values)) {
    metrics.setGauge(CLIENT_METRICS[name as keyof typeof CLIENT_METRICS], value, labels);
  }
}

function countsOf(allocations: readonly AllocationState[]): Values {
  const tasks = allocations.flatMap(({ taskStates }) => Object.values(taskStates));
  const allocsIn = (...statuses: readonly string[]): number =>
    allocations.filter(({ clientStatus }) => statuses.includes(clientStatus)).length;
  const tasksIn = (wanted: string): number => tasks.filter(({ state }) => state === wanted).length;
  return {
    allocsPending: allocsIn('pending'),
    allocsRunning: allocsIn('running'),
    allocsTerminal: allocsIn('complete', 'failed'),
    tasksPending: tasksIn('pending'),
    tasksRunning: tasksIn('running'),
    tasksDead: tasksIn('dead'),
  };
}

function reportResources(
  metrics: Target,
  { resources, reserved }: OwnNode,
  running: readonly AllocationState[],
  labels: MetricLabels,
): void {
  const allocated = { cpu: 0, memory: 0, maxMemory: 0, disk: 0 };
  for (const { allocation } of running) {
    if (allocation.allocatedResources === undefined) continue;
    const { cpuShares, memoryMb, diskMb } = totalsOf(allocation.allocatedResources);
    allocated.cpu += cpuShares;
    allocated.memory += memoryMb;
    allocated.disk += diskMb;
    for (const { memory } of Object.values(allocation.allocatedResources.tasks)) {
      allocated.maxMemory += Math.max(memory?.memoryMb ?? 0, memory?.memoryMaxMb ?? 0);
    }
  }
  const values: Values = {
    allocatedCpu: allocated.cpu,
    allocatedMemory: allocated.memory,
    allocatedMaxMemory: allocated.maxMemory,
    allocatedDisk: allocated.disk,
    unallocatedCpu: resources.cpuShares - reserved.cpuShares - allocated.cpu,
    unallocatedMemory: resources.memoryMb - reserved.memoryMb - allocated.memory,
    unallocatedDisk: resources.diskMb - reserved.diskMb - allocated.disk,
  };
  set(metrics, values, labels);
  for (const { device, mbits } of resources.networks) {
    set(metrics, { unallocatedNetwork: mbits }, { ...labels, device });
  }
}

/** Labels of the metrics of a task. Differs from Nomad: `meta` cannot replace those that identify the task. */
function taskLabels(state: AllocationState, task: string, options: TaskLabelOptions): MetricLabels {
  const { id, jobId, namespace, taskGroup } = state.allocation;
  const { includeAllocMetadataInMetrics = false, allowedMetadataKeysInMetrics = [] } = options;
  return {
    ...(includeAllocMetadataInMetrics && metaLabels(state, task, allowedMetadataKeysInMetrics)),
    alloc_id: id,
    job: jobId,
    namespace,
    task,
    task_group: taskGroup,
  };
}

function metaLabels({ allocation, job }: AllocationState, task: string, allowed: readonly string[]): MetricLabels {
  const group = job?.taskGroups.find(({ name }) => name === allocation.taskGroup);
  const meta = { ...job?.meta, ...group?.meta, ...group?.tasks.find(({ name }) => name === task)?.meta };
  return Object.fromEntries(
    Object.entries(meta)
      .filter(([key]) => allowed.length === 0 || allowed.includes(key))
      // Prometheus rejects the whole page for one invalid, repeated or reserved name.
      .map(([key, value]) => [key.replace(/\W/g, '_').replace(/^\d/, '_$&'), value] as const)
      .filter(([name]) => name !== '' && name !== 'host' && !name.startsWith('__')),
  );
}
