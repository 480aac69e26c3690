import type { UpdateStrategy } from '../policies.js';
import { UPDATE_STRATEGY_WIRE } from '../policies.js';

const NO_UPDATE: UpdateStrategy = {
  ...UPDATE_STRATEGY_WIRE.empty,
  staggerMs: 0,
  maxParallel: 0,
  healthCheck: '',
  minHealthyTimeMs: 0,
  healthyDeadlineMs: 0,
  progressDeadlineMs: 0,
};

/** The job-level part of the update strategy. The rest belongs to its groups. */
export const ownUpdate = (update: UpdateStrategy | undefined): UpdateStrategy =>
  update === undefined || update.maxParallel === 0
    ? NO_UPDATE
    : { ...NO_UPDATE, staggerMs: update.staggerMs, maxParallel: update.maxParallel };
