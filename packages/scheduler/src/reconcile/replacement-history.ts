import type { Allocation, Job } from '@steppe/domain';
import { isServerTerminal } from '@steppe/domain/internal';
import { DESCRIPTIONS } from './descriptions.js';

/** Tracks which allocations of a group have been replaced, and which still await a replacement. */
export class ReplacementHistory {
  readonly #allocations: readonly Allocation[];
  #index: Index | undefined;

  constructor(allocations: readonly Allocation[]) {
    this.#allocations = allocations;
  }

  /**
   * Whether an allocation that the servers have not stopped has been replaced. `nextAllocation` is not enough: it stays
   * set when a disconnected node reconnects and the replacement is stopped.
   */
  isReplaced({ name, createIndex, nextAllocation }: Allocation): boolean {
    if (nextAllocation === '') return false;
    const { byId, newest } = this.#indexed;
    const candidates = [byId.get(nextAllocation), newest.get(name)];
    return candidates.some((each) => each !== undefined && each.createIndex > createIndex && !isServerTerminal(each));
  }

  /**
   * For each name, the last allocation that lost its slot without being replaced in the same plan: it was preempted, or
   * its replacement could not be placed. If the name is free, its next holder waits for that one and inherits its disk.
   */
  displaced(job: Job): readonly Allocation[] {
    const isUnlinked = ({ nextAllocation }: Allocation): boolean => nextAllocation === '';
    const candidates = this.#allocations
      .filter(
        (each) => isDisplaced(each) && each.jobModifyIndex >= job.createIndex && each.deploymentStatus?.canary !== true,
      )
      // One that was once disconnected may have outlived its replacement.
      .filter((each) => isUnlinked(each) || each.allocStates.length > 0)
      .toSorted((a, b) => Number(isUnlinked(a)) - Number(isUnlinked(b)) || a.allocModifyIndex - b.allocModifyIndex);
    return [...new Map(candidates.map((each) => [each.name, each])).values()];
  }

  get #indexed(): Index {
    return (this.#index ??= indexOf(this.#allocations));
  }
}

interface Index {
  readonly byId: ReadonlyMap<string, Allocation>;
  /** The last allocation that held each name. */
  readonly newest: ReadonlyMap<string, Allocation>;
}

function indexOf(allocations: readonly Allocation[]): Index {
  const newest = new Map<string, Allocation>();
  for (const each of allocations) {
    if (hasLostReconnect(each) || each.deploymentStatus?.canary === true) continue;
    if (each.createIndex >= (newest.get(each.name)?.createIndex ?? 0)) newest.set(each.name, each);
  }
  return { byId: new Map(allocations.map((each) => [each.id, each])), newest };
}

/** Whether an allocation was stopped in favour of another with its name when a disconnected node returned. */
export const hasLostReconnect = ({ desiredDescription }: Allocation): boolean =>
  desiredDescription === DESCRIPTIONS.reconnected;

/** Whether an allocation has lost its slot although its job still needs it. */
export const isDisplaced = ({ desiredStatus, desiredDescription, clientStatus, jobType }: Allocation): boolean =>
  desiredStatus === 'evict' ||
  clientStatus === 'lost' ||
  desiredDescription === DESCRIPTIONS.lost ||
  desiredDescription === DESCRIPTIONS.migrating ||
  (desiredStatus === 'run' && clientStatus === 'complete' && jobType === 'service');
