// The node with the volume of the ingress keeps its port and its room, whether or not it has an allocation.
import type { Allocation, Job, TaskGroup } from '@steppe/domain';
import { HOST_VOLUMES } from '@steppe/state/internal';
import { INGRESS, jobIn } from '../rows.js';
import type { View } from './ledger.js';

/** The group of the ingress, if a job must leave room for it on a node. */
export function keptGroup({ state }: View, nodeId: string, { id }: Job): TaskGroup | undefined {
  const ingress = id === INGRESS ? undefined : jobIn(state, INGRESS);
  if (ingress?.stop !== false) return undefined;
  const isHome = state.rows(HOST_VOLUMES).some((each) => each.namespace === INGRESS && each.nodeId === nodeId);
  return isHome ? ingress.taskGroups[0] : undefined;
}

/** The kept group, unless one of the allocations stands for it. */
export const absentIngress = (kept: TaskGroup | undefined, present: readonly Allocation[]): readonly TaskGroup[] =>
  kept === undefined || present.some(({ jobId }) => jobId === INGRESS) ? [] : [kept];
