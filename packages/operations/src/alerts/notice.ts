/** A finding, by what stays the same while it lasts. */
export interface EndedFinding {
  /** The ID of its check, such as `jobs.failing`. */
  readonly check: string;
  readonly severity: 'critical' | 'warning';
  /** Such as `job shop in default`. Jobs and nodes choose parts of it. */
  readonly subject: string;
}

export interface BegunFinding extends EndedFinding {
  /** One line, without values or the output of tasks. Jobs and nodes choose parts of it. */
  readonly cause: string;
  readonly remedy: string;
}

/**
 * What has changed since the last notice. One of its lists may be empty, and each may be long. Namespaces take
 * turns in them, so a message that has room only for the first findings leaves out no team.
 */
export interface Notice {
  /** Empty if the watcher has never reached it. */
  readonly region: string;
  /** Also those that have become critical. */
  readonly began: readonly BegunFinding[];
  readonly ended: readonly EndedFinding[];
}
