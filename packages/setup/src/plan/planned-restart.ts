/** What a command records before it stops a client, to find out later whether the restart has cost tasks. */
export interface PlannedRestart {
  /** The time of the announcement, in milliseconds of the monotonic clock. */
  readonly atMs: number;
  /** The index of the region's state at that time, or `undefined` if the servers were not told of the restart. */
  readonly index: number | undefined;
}
