import { normalizeStoredJob } from './jobs/admit-job.js';
import { NodeOperations } from './jobs/node-operations.js';
import { LeaderSchedulingClient } from './scheduling/leader-scheduling-client.js';
import { StateBackedSchedulingStore } from './scheduling/state-backed-scheduling-store.js';

/** @deprecated Use {@link LeaderSchedulingClient}. */
export const LeaderLink = LeaderSchedulingClient;
/** @deprecated Use {@link LeaderSchedulingClient}. */
export type LeaderLink = LeaderSchedulingClient;

/** @deprecated Use {@link StateBackedSchedulingStore}. */
export const StateRegionStore = StateBackedSchedulingStore;
/** @deprecated Use {@link StateBackedSchedulingStore}. */
export type StateRegionStore = StateBackedSchedulingStore;

/** @deprecated Use {@link NodeOperations}. */
export const NodeWork = NodeOperations;
/** @deprecated Use {@link NodeOperations}. */
export type NodeWork = NodeOperations;

/** @deprecated Use {@link normalizeStoredJob}. */
export const asKeptToday = normalizeStoredJob;
