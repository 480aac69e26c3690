/** The commits of one leadership. A copy of the state that is started elsewhere, or later, begins a term of its own. */
export interface Term {
  /** Random. */
  readonly id: string;
  /** Above the index of every commit before it, and not above that of its first one. */
  readonly start: number;
}

/** Identifies a commit among all forks of a state. */
export interface HistoryPosition {
  readonly term: string;
  readonly index: number;
}

/** How a state has come about. */
export interface RegionHistory {
  /** Of the state's last commit. */
  readonly index: number;
  /** The newest last. Only the reply to a registration has all that the state keeps. */
  readonly terms: readonly Term[];
  /** An allocation that has existed at this index or later cannot have been deleted without a tombstone. */
  readonly tombstonesSince: number;
}

export const MAX_TERMS = 1_000;

/** Whether the terms go on from a position. The last one has no end, because a server may lag. */
export function continuesFrom(terms: readonly Term[], { term, index }: HistoryPosition): boolean {
  const at = terms.findLastIndex(({ id }) => id === term);
  return at >= 0 && index < (terms[at + 1]?.start ?? Number.POSITIVE_INFINITY);
}
