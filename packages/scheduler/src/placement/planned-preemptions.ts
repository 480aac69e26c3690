import type { Allocation, AllocationStop } from '@steppe/domain';

type OfGroup = Pick<Allocation, 'namespace' | 'jobId' | 'taskGroup'>;

/** Allocations of other jobs that a plan preempts. */
export class PlannedPreemptions {
  readonly #byNode = new Map<string, AllocationStop[]>();
  readonly #counts = new Map<string, number>();
  readonly #evicted: Allocation[] = [];

  /** @param preemptedBy - id of the preempting allocation */
  add(preempted: Allocation, preemptedBy: string): void {
    const stop = {
      allocationId: preempted.id,
      desiredDescription: `Preempted by alloc ID ${preemptedBy}`,
      preemptedBy,
    };
    this.#byNode.set(preempted.nodeId, [...(this.#byNode.get(preempted.nodeId) ?? []), stop]);
    this.#counts.set(groupKey(preempted), this.countOf(preempted) + 1);
    this.#evicted.push(preempted);
  }

  /** The allocations as they are before the plan. */
  get all(): readonly Allocation[] {
    return this.#evicted;
  }

  /** Number of preempted allocations of a group. */
  countOf(group: OfGroup): number {
    return this.#counts.get(groupKey(group)) ?? 0;
  }

  /** By node id; `undefined` if there are none. */
  get byNode(): Readonly<Record<string, readonly AllocationStop[]>> | undefined {
    return this.#byNode.size === 0 ? undefined : Object.fromEntries(this.#byNode);
  }
}

const groupKey = ({ namespace, jobId, taskGroup }: OfGroup): string => `${namespace}\0${jobId}\0${taskGroup}`;
