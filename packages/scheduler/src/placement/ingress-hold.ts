import type { Allocation, JobKey, TaskGroup } from '@steppe/domain';
import { allPortsOf, staticPortsOf, totalsOf } from '@steppe/domain/internal';
import { NO_CORES } from '../rank/assign-cores.js';
import { NO_PORTS } from '../rank/assign-ports.js';
import { usedBy, withUsage, type Usage } from '../resources/node-fit.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { resourcesOf } from './resources-of.js';

/** What a node keeps for the ingress, also between its allocations, because it can run nowhere else. */
export interface IngressHold {
  /** On all addresses, because it listens on all. */
  readonly ports: readonly number[];
  readonly usage: Usage;
  /** Whether the resources are reserved for this allocation. */
  readonly isFor: (allocation: Allocation) => boolean;
}

/** What a job must leave to the ingress on a node; `undefined` if nothing. */
export function ingressHold(
  state: SchedulingState,
  nodeId: string,
  job: JobKey,
  allocations: readonly Allocation[],
): IngressHold | undefined {
  const group = !state.holdsPlace(job.namespace, job.id) ? state.ingressOn(nodeId) : undefined;
  if (group === undefined) return undefined;
  const totals = totalsOf(resourcesOf(group, { ports: NO_PORTS, cores: NO_CORES }, state.configuration));
  const isFor = ({ namespace, jobId }: Allocation): boolean => state.holdsPlace(namespace, jobId);
  const assigned = portsOf(allocations.filter(isFor));
  return { ports: [...staticPortsOf(group), ...assigned], usage: { ...totals, allocations: 1 }, isFor };
}

/**
 * The ports that a job cannot get on any address of a node. The ingress never gets a dynamic port whose number another
 * allocation uses.
 */
export function withheldPorts(
  state: SchedulingState,
  job: JobKey,
  group: TaskGroup,
  { allocations, hold }: { readonly allocations: readonly Allocation[]; readonly hold?: IngressHold | undefined },
): readonly number[] | undefined {
  if (!state.holdsPlace(job.namespace, job.id)) return hold?.ports;
  const asked = staticPortsOf(group);
  return portsOf(allocations).filter((port) => !asked.includes(port));
}

const portsOf = (allocations: readonly Allocation[]): readonly number[] =>
  allocations
    .flatMap(({ allocatedResources }) => (allocatedResources === undefined ? [] : allPortsOf(allocatedResources)))
    .map(({ value }) => value);

/** Total resources of allocations, and of the ingress unless it is among them. */
export const usedWithHold = (allocations: readonly Allocation[], hold: IngressHold | undefined): Usage =>
  hold === undefined || allocations.some(hold.isFor) ? usedBy(allocations) : withUsage(usedBy(allocations), hold.usage);
