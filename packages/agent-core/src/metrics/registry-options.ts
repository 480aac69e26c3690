import type { AgentConfig } from '@steppe/config';
import type { MetricsRegistryOptions } from '@steppe/runtime';
import { metricFilter } from './metric-filter.js';

/** Applies the `telemetry` settings to metrics: every metric has the host name as a label, unless that is disabled. */
export function registryOptions(
  { telemetry, name }: Pick<AgentConfig, 'telemetry' | 'name'>,
  { hostName }: { readonly hostName: string },
): MetricsRegistryOptions {
  const { disableHostname, useNodeName, inMemoryCollectionIntervalMs, inMemoryRetentionPeriodMs } = telemetry;
  return {
    prefix: 'nomad',
    labels: disableHostname ? {} : { host: useNodeName && name !== '' ? name : hostName },
    intervalMs: inMemoryCollectionIntervalMs,
    retainedIntervals: Math.ceil(inMemoryRetentionPeriodMs / inMemoryCollectionIntervalMs),
    transientLabels: ['job', 'node_id', 'refused_caller'],
    keeps: metricFilter(telemetry.prefixFilter, telemetry.filterDefault ?? true),
  };
}
