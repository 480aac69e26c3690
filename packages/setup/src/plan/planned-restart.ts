/** What a command notes before it stops a client, to find out later whether that has cost tasks. */
export interface PlannedRestart {
  /** Monotonic milliseconds. */
  readonly atMs: number;
  /** The index of the region's state; `undefined` if the servers do not know of the restart. */
  readonly index: number | undefined;
}
