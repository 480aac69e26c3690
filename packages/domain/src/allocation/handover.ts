import type { TaskGroup } from '../job/task-group.js';
import type { Allocation } from './allocation.js';
import type { TaskState } from './task-state.js';

/** The `desiredDescription` of an allocation that a destructive update replaces. */
export const STOPPED_FOR_UPDATE = 'alloc is being updated due to job update';

/**
 * Whether a node may defer the stop of an allocation while it prepares the replacement: a destructive update has stopped
 * a running service, and nobody has asked for another kind of stop.
 */
export const isStopDeferrable = (allocation: Allocation): boolean =>
  allocation.desiredStatus === 'stop' &&
  allocation.desiredDescription === STOPPED_FOR_UPDATE &&
  allocation.clientStatus === 'running' &&
  allocation.desiredTransition?.migrate !== true &&
  (allocation.jobType === 'service' || allocation.jobType === 'system');

export const hasStickyVolume = ({ volumes }: Pick<TaskGroup, 'volumes'>): boolean =>
  Object.values(volumes).some(({ sticky }) => sticky);

/** Whether the data of an allocation passes to its replacement. `migrate` implies `sticky`. */
export const hasStickyDisk = (group: Pick<TaskGroup, 'ephemeralDisk'> | undefined): boolean =>
  group?.ephemeralDisk?.sticky === true || group?.ephemeralDisk?.migrate === true;

/** Whether an allocation got past the wait for its predecessors, so that its own directories have the newest data. */
export const wasSetUp = ({ taskStates }: { readonly taskStates: Readonly<Record<string, TaskState>> }): boolean =>
  Object.values(taskStates).some(
    ({ startedAtMs, restarts, events }) =>
      // Only the newest events are kept, so any event that follows task setup counts.
      startedAtMs > 0 || restarts > 0 || events.some(({ type }) => SET_UP_EVENTS.has(type)),
  );

const SET_UP_EVENTS = new Set(['Task Setup', 'Driver', 'Driver Failure', 'Downloading Artifacts', 'Template']);

/** An allocation that another one replaces, directly or through allocations that never started. */
export interface Predecessor {
  readonly id: string;
  readonly nodeId: string;
  readonly nodeName: string;
  /** Whether its tasks may still run on a node that will report their exit. */
  readonly isRunning: boolean;
  /** Whether its node is connected, as far as servers know. */
  readonly isReachable: boolean;
  readonly wasSetUp: boolean;
}

/** A server's instruction to a node to send the ephemeral disk of an allocation. */
export interface DiskExport {
  readonly allocId: string;
  /** Tasks whose `local` directories are sent. */
  readonly tasks: readonly string[];
  /** As the servers know it. */
  readonly wasSetUp: boolean;
}

/**
 * Why the ephemeral disk of a terminal allocation must be kept: another node is to `fetch` it, or it is `reserved` for
 * a replacement on the same node or one that is not placed yet.
 */
export type DiskDemand = 'fetch' | 'reserved';
