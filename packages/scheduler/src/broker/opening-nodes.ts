import type { Evaluation } from '@steppe/domain';
import type { Clock, Timer } from '@steppe/runtime';

/** Other work must go on if system jobs are not scheduled, or nodes keep joining. */
const MAX_WAIT_MS = 5_000;

/** The nodes that wait for an evaluation of one system job. */
interface Awaited {
  readonly priority: number;
  readonly nodeIds: Set<string>;
  /** The nodes that have opened since the evaluation in progress began, and that it may not see. */
  readonly unseen: Set<string>;
}

const keyOf = ({ namespace, jobId }: Evaluation): string => `${namespace}\0${jobId}`;

/**
 * Nodes that have begun to take work, and whose system jobs are not scheduled yet. Work of the same or a lower priority
 * waits meanwhile, because it would take their room.
 *
 * Differs from Nomad, where the faster evaluation gets the room.
 */
export class OpeningNodes {
  readonly #clock: Clock;
  readonly #jobs = new Map<string, Awaited>();
  readonly #waiting: ((isOverdue: boolean) => void)[] = [];
  #deadline: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param evaluation - the evaluation of a system job, for the node that has opened */
  add(evaluation: Evaluation): void {
    const { priority, nodeId } = evaluation;
    const job = this.#jobs.get(keyOf(evaluation)) ?? { priority, nodeIds: new Set(), unseen: new Set() };
    this.#jobs.set(keyOf(evaluation), { priority, nodeIds: job.nodeIds.add(nodeId), unseen: job.unseen.add(nodeId) });
    this.#deadline ??= this.#clock.setTimer(MAX_WAIT_MS, () => this.clear());
  }

  /** Any evaluation of a system job covers all nodes, so the broker may deliver another one than was added. */
  began(evaluation: Evaluation): void {
    if (this.#jobs.size > 0) this.#jobs.get(keyOf(evaluation))?.unseen.clear();
  }

  ended(evaluation: Evaluation): void {
    const job = this.#jobs.size > 0 ? this.#jobs.get(keyOf(evaluation)) : undefined;
    if (job === undefined) return;
    if (job.unseen.size === 0) this.#jobs.delete(keyOf(evaluation));
    else this.#jobs.set(keyOf(evaluation), { ...job, nodeIds: new Set(job.unseen) });
    this.#wake(false);
  }

  /** Ends all waits. */
  clear(): void {
    this.#jobs.clear();
    this.#wake(true);
  }

  /** @param nodeIds - the nodes that the work would use; default: any */
  holds({ type, priority }: Pick<Evaluation, 'type' | 'priority'>, nodeIds?: readonly string[]): boolean {
    if (this.#jobs.size === 0 || (type !== 'service' && type !== 'batch')) return false;
    return [...this.#jobs.values()].some(
      (job) => job.priority >= priority && (nodeIds?.some((id) => job.nodeIds.has(id)) ?? true),
    );
  }

  /** Calls back once, when {@link OpeningNodes.holds} may have changed, or the time is up. */
  onceChanged(listener: (isOverdue: boolean) => void): void {
    this.#waiting.push(listener);
  }

  #wake(isOverdue: boolean): void {
    if (this.#jobs.size === 0) {
      this.#deadline?.cancel();
      this.#deadline = undefined;
    }
    for (const listener of this.#waiting.splice(0)) listener(isOverdue);
  }
}
