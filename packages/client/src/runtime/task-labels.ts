import type { MetricLabels } from '@steppe/runtime';
import type { AllocationState } from '../alloc/allocations.js';

export interface TaskLabelOptions {
  /** `telemetry.include_alloc_metadata_in_metrics`: the `meta` of a task, its group and its job becomes labels. */
  readonly includeAllocMetadataInMetrics?: boolean;
  /** `telemetry.allowed_metadata_keys_in_metrics`: the keys to include; all if empty. */
  readonly allowedMetadataKeysInMetrics?: readonly string[];
}

/** Labels of the metrics of a task. Differs from Nomad: `meta` cannot replace those that identify the task. */
export function taskLabels(state: AllocationState, task: string, options: TaskLabelOptions): MetricLabels {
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
