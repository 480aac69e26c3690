import type { AllocationCounts } from './simulated-allocations.js';

export interface FleetSettings {
  /** RPC addresses of the servers. */
  readonly seeds: readonly string[];
  readonly clientKey: string;
}

/** Asks for the status, and sets the number of nodes. */
export interface FleetRequest {
  readonly nodes: number;
  /** Default: true. */
  readonly isReportingUsage?: boolean;
  /** For the nodes that start from now on. */
  readonly introToken?: string | undefined;
  /** ID of a job, one of whose allocations changes from running to pending, or back. */
  readonly toggledJob?: string;
}

export interface FleetStatus extends Readonly<AllocationCounts> {
  readonly ready: number;
  /** Number of nodes that call each server, in the order of the seeds. */
  readonly byServer: readonly number[];
  /** Number of warnings that the nodes have logged, by text. */
  readonly warnings: Readonly<Record<string, number>>;
}

/** The nodes are dealt out to the processes in turn. */
export interface FleetShare {
  readonly position: number;
  readonly processes: number;
}
