export const NODE_STATUSES = ['initializing', 'ready', 'down', 'disconnected'] as const;
/** State of a client node as the servers see it. */
export type NodeStatus = (typeof NODE_STATUSES)[number];

export const SCHEDULING_ELIGIBILITIES = ['eligible', 'ineligible'] as const;
export type SchedulingEligibility = (typeof SCHEDULING_ELIGIBILITIES)[number];

export const DRAIN_STATUSES = ['draining', 'complete', 'canceled'] as const;
export type DrainStatus = (typeof DRAIN_STATUSES)[number];
