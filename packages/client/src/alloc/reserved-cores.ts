import type { Allocation, NodeRegistration, TaskResources } from '@steppe/domain';
import { coresText } from '@steppe/values/internal';
import type { TaskDriver } from '../drivers/task-driver.js';

const NO_CORES: readonly number[] = [];

/** Numbers of the processor cores that only this task of an allocation may use. */
export const reservedCores = ({ allocatedResources }: Allocation, task: string): readonly number[] =>
  allocatedResources?.tasks[task]?.cpu?.cores ?? NO_CORES;

/** Whether any task of an allocation has cores that no other may use. */
export const hasReservedCores = (allocation: Allocation): boolean =>
  Object.keys(allocation.allocatedResources?.tasks ?? {}).some((task) => reservedCores(allocation, task).length > 0);

/** A task's requested resources, with the CPU shares of its reserved cores. */
export function withCores(resources: TaskResources, allocation: Allocation, task: string): TaskResources {
  const cpu = allocation.allocatedResources?.tasks[task]?.cpu;
  return cpu?.cores === undefined ? resources : { ...resources, cpu: cpu.cpuShares };
}

export interface SharedCoresDeps {
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  readonly node: () => Pick<NodeRegistration, 'resources'>;
  /** The allocations that have not ended. */
  readonly allocations: () => readonly Allocation[];
}

/** Keeps tasks off the cores that other tasks have reserved. */
export class SharedCores {
  readonly #deps: SharedCoresDeps;
  /** The cores that were last passed to the drivers. */
  #published = '';

  constructor(deps: SharedCoresDeps) {
    this.#deps = deps;
  }

  /** Tells the drivers which cores are left, if that has changed. */
  reconcile(): void {
    const { drivers, node, allocations } = this.#deps;
    const reserved = new Set(
      allocations().flatMap((allocation) =>
        Object.keys(allocation.allocatedResources?.tasks ?? {}).flatMap((task) => reservedCores(allocation, task)),
      ),
    );
    const left = (node().resources.reservableCores ?? []).filter((core) => !reserved.has(core));
    const text = coresText(left);
    // A cpuset cannot be empty, and the scheduler places no task on shared cores if a node has none left.
    if (text === '' || text === this.#published) return;
    this.#published = text;
    for (const driver of drivers.values()) driver.shareCores?.(left);
  }
}
