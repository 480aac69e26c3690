/** A period in which the event loop of this thread was blocked. */
export interface RecentStall {
  /** When the stall ended, on the clock of `performance.now()`. */
  readonly endedAtMs: number;
  readonly durationMs: number;
  /** The place in the code where the stall happened, once it is known. */
  readonly place?: string;
}

/**
 * How long after a stall it can still explain a failure. Peers notice a stall at once, and the connections that they
 * have closed fail within this time.
 */
const ATTRIBUTION_MS = { least: 2_000, most: 30_000 };

/** The watchers are global instead of injected, because a stall affects everything that runs in the thread. */
const watchers = new Set<() => RecentStall | undefined>();

/** Gives {@link stallCause} access to the last stall that a watcher has seen, until the returned function is called. */
export function explainStalls(latest: () => RecentStall | undefined): () => void {
  watchers.add(latest);
  return () => void watchers.delete(latest);
}

/**
 * Returns a log field for a message about a missed deadline, if this thread has just been stalled. The longer the stall
 * was, the longer it counts as the cause.
 */
export function stallCause(): { readonly cause: string } | undefined {
  const stall = [...watchers][0]?.();
  if (stall === undefined) return undefined;
  const { endedAtMs, durationMs, place } = stall;
  if (performance.now() - endedAtMs > Math.min(ATTRIBUTION_MS.least + durationMs, ATTRIBUTION_MS.most))
    return undefined;
  const cause = `this agent was stalled for ${(durationMs / 1_000).toFixed(1)}s`;
  return { cause: place === undefined ? cause : `${cause} ${place}` };
}
