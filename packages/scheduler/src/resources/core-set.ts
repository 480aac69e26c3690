import type { Allocation, Node } from '@steppe/domain';

/** The reserved CPU cores of one node. */
export class CoreSet {
  readonly #taken = new Set<number>();

  /** Reserves the cores of an allocation. @returns whether all of them were free */
  reserveFor({ allocatedResources }: Allocation): boolean {
    let isAlone = true;
    if (allocatedResources === undefined) return isAlone;
    for (const { cpu } of Object.values(allocatedResources.tasks)) {
      for (const core of cpu?.cores ?? []) {
        isAlone &&= !this.#taken.has(core);
        this.#taken.add(core);
      }
    }
    return isAlone;
  }

  /** Reserves the first free cores. @returns `undefined` if there are too few */
  takeFree(count: number, { resources: { reservableCores = [] } }: Node): readonly number[] | undefined {
    const free = reservableCores.filter((core) => !this.#taken.has(core)).slice(0, count);
    if (free.length < count) return undefined;
    for (const core of free) this.#taken.add(core);
    return free;
  }
}
