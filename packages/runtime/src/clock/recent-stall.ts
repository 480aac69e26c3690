/** A time in which the event loop of this thread did not turn. */
export interface RecentStall {
  /** In the time of `performance.now()`. */
  readonly endedAtMs: number;
  readonly durationMs: number;
  /** Where it happened, once that is known. */
  readonly place?: string;
}

/** Peers notice a stall at once, and connections that they have closed fail within this time after it. */
const AFTERMATH_MS = { least: 2_000, most: 30_000 };

/** A stall concerns everything that runs in the thread, so its watchers are not injected. */
const watchers = new Set<() => RecentStall | undefined>();

/** Makes the last stall that a watcher has seen known to {@link stallCause}, until the result is called. */
export function explainStalls(latest: () => RecentStall | undefined): () => void {
  watchers.add(latest);
  return () => void watchers.delete(latest);
}

/** A field for a message about a missed deadline, if this thread has just been stalled. A long stall explains for longer. */
export function stallCause(): { readonly cause: string } | undefined {
  const stall = [...watchers][0]?.();
  if (stall === undefined) return undefined;
  const { endedAtMs, durationMs, place } = stall;
  if (performance.now() - endedAtMs > Math.min(AFTERMATH_MS.least + durationMs, AFTERMATH_MS.most)) return undefined;
  const cause = `this agent was stalled for ${(durationMs / 1_000).toFixed(1)}s`;
  return { cause: place === undefined ? cause : `${cause} ${place}` };
}
