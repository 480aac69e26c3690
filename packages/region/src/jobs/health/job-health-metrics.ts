import { TimeSlicer, type Clock, type Metrics, type MetricSource } from '@steppe/runtime';
import { JOBS, type Leadership, type StateStore } from '@steppe/state';
import { REGION_METRICS } from '../../metrics.js';
import { jobOfRow } from '../../scheduling/job-rows.js';
import type { JobHealthCache } from './job-health-cache.js';

interface JobHealthMetricsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly health: JobHealthCache;
  readonly clock: Clock;
}

/** Reports the health of each job on the leader. Child jobs have no series, because a parent has the health of its last run. */
export class JobHealthMetrics implements MetricSource {
  readonly name = 'job-health';
  readonly #deps: JobHealthMetricsDeps;

  constructor(deps: JobHealthMetricsDeps) {
    this.#deps = deps;
  }

  async collect(metrics: Pick<Metrics, 'setGauge'>): Promise<void> {
    const { state, leadership, health, clock } = this.#deps;
    if (!leadership.isLeader) return;
    const reader = state.snapshot();
    const slices = new TimeSlicer(clock);
    for (const _step of health.refresh()) if (slices.isOver) await slices.next();
    for (const row of reader.range(JOBS)) {
      if (slices.isOver) await slices.next();
      const status = health.healthOf(row)?.status;
      if (status === undefined || jobOfRow(reader, row).parentId !== '') continue;
      metrics.setGauge(REGION_METRICS.jobHealth, 1, { job: row.id, namespace: row.namespace, status });
    }
  }
}
