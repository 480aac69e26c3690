import type { Allocation, Node } from '@steppe/domain';
import { resolveTarget } from '../feasibility/target.js';

type Counts = Map<string, number>;

/** The allocations of one job with the plan applied, counted by properties of their nodes. */
export class OwnAllocations {
  readonly #node: (id: string) => Node | undefined;
  readonly #groups = new Map<string, Map<string, Allocation>>();
  /** Cached counts by group and target, updated on every change. The key `undefined` stands for the whole job. */
  readonly #counts = new Map<string | undefined, Map<string, Counts>>();

  constructor(node: (id: string) => Node | undefined) {
    this.#node = node;
  }

  /** Adds an allocation, or replaces its earlier version. */
  put(allocation: Allocation): void {
    this.delete(allocation);
    let group = this.#groups.get(allocation.taskGroup);
    if (group === undefined) this.#groups.set(allocation.taskGroup, (group = new Map()));
    group.set(allocation.id, allocation);
    this.#changeCounts(allocation, 1);
  }

  delete({ id, taskGroup }: Allocation): void {
    const group = this.#groups.get(taskGroup);
    const known = group?.get(id);
    if (group === undefined || known === undefined) return;
    group.delete(id);
    this.#changeCounts(known, -1);
  }

  /**
   * Counts the allocations of the job, or of one of its groups, by their nodes' values of a target such as
   * `${attr.rack}`. The result changes with the allocations.
   */
  countsBy(target: string, group?: string): ReadonlyMap<string, number> {
    let ofGroup = this.#counts.get(group);
    if (ofGroup === undefined) this.#counts.set(group, (ofGroup = new Map()));
    const known = ofGroup.get(target);
    if (known !== undefined) return known;
    const counts: Counts = new Map();
    const groups = group === undefined ? this.#groups.values() : [this.#groups.get(group) ?? new Map<string, never>()];
    for (const allocations of groups) {
      for (const allocation of allocations.values()) this.#change(counts, target, allocation, 1);
    }
    ofGroup.set(target, counts);
    return counts;
  }

  #changeCounts(allocation: Allocation, by: number): void {
    for (const group of [undefined, allocation.taskGroup]) {
      for (const [target, counts] of this.#counts.get(group) ?? []) this.#change(counts, target, allocation, by);
    }
  }

  #change(counts: Counts, target: string, { nodeId }: Allocation, by: number): void {
    const node = this.#node(nodeId);
    const value = node === undefined ? undefined : resolveTarget(target, node);
    if (value === undefined) return;
    const count = (counts.get(value) ?? 0) + by;
    if (count === 0) counts.delete(value);
    else counts.set(value, count);
  }
}
