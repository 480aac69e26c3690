import type { Evaluation } from '@steppe/domain';

interface Remembered {
  readonly index: number;
  readonly atMs: number;
}

/** Records the latest index at which capacity became available, per computed class and resource. */
export class UnblockIndexes {
  readonly #classes = new Map<string, Remembered>();
  readonly #resources = new Map<string, Remembered>();
  /** Highest index of all entries. */
  #newest = 0;

  note(kind: 'class' | 'resource', id: string, at: Remembered): void {
    const known = kind === 'class' ? this.#classes : this.#resources;
    if ((known.get(id)?.index ?? 0) > at.index) return;
    known.set(id, at);
    this.#newest = Math.max(this.#newest, at.index);
  }

  /**
   * Whether capacity that the evaluation could use became available after its snapshot. Scheduling takes time, and
   * changes made meanwhile must not be missed.
   */
  hasMissed(evaluation: Evaluation): boolean {
    const since = evaluation.snapshotIndex;
    const isNewer = (remembered: Remembered | undefined): boolean =>
      remembered !== undefined && remembered.index > since;
    const escapedMissed = evaluation.escapedComputedClass && this.#newest > since;
    if (escapedMissed || evaluation.missingNonNodeResources.some((id) => isNewer(this.#resources.get(id)))) return true;
    for (const [id, remembered] of this.#classes) {
      // A class that the evaluation has not seen is a new kind of node.
      if (isNewer(remembered) && evaluation.classEligibility[id] !== false) return true;
    }
    return false;
  }

  /** Forgets entries older than a Unix time in milliseconds. */
  prune(beforeMs: number): void {
    for (const known of [this.#classes, this.#resources]) {
      for (const [id, { atMs }] of known) if (atMs < beforeMs) known.delete(id);
    }
  }

  clear(): void {
    for (const known of [this.#classes, this.#resources]) known.clear();
    this.#newest = 0;
  }
}
