import type { Allocation, Node, TaskGroup } from '@steppe/domain';
import { CoreSet } from '../resources/core-set.js';

/** The cores reserved for a task, and their CPU shares. */
interface TaskCores {
  readonly cores: readonly number[];
  /** MHz. */
  readonly cpuShares: number;
}

/** The reserved cores of an allocation, by task; tasks without reserved cores are absent. */
export type AssignedCores = Readonly<Record<string, TaskCores>>;

export const NO_CORES: AssignedCores = {};

/** Selects cores for the tasks of a group that reserve some; `undefined` if the node has too few. */
export function assignCores(
  node: Node,
  { tasks }: TaskGroup,
  { proposed }: { readonly proposed: readonly Allocation[] },
): AssignedCores | undefined {
  const asking = tasks.filter(({ resources }) => (resources?.cores ?? 0) > 0);
  if (asking.length === 0) return NO_CORES;
  const taken = new CoreSet();
  for (const allocation of proposed) taken.reserveFor(allocation);
  const assigned: Record<string, TaskCores> = {};
  for (const { name, resources } of asking) {
    const cores = taken.takeFree(resources?.cores ?? 0, node);
    if (cores === undefined) return undefined;
    assigned[name] = { cores, cpuShares: cores.length * (node.resources.coreMhz ?? 0) };
  }
  return assigned;
}

/** Totals of assigned cores: their number, their MHz, and the number of tasks that have them. */
export function reservedBy(assigned: AssignedCores) {
  const tasks = Object.values(assigned);
  return {
    cores: tasks.reduce((sum, { cores }) => sum + cores.length, 0),
    cpuShares: tasks.reduce((sum, { cpuShares }) => sum + cpuShares, 0),
    tasks: tasks.length,
  };
}
