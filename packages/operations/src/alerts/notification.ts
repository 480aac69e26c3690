export type AlertSeverity = 'critical' | 'warning';

/** The fields of an alert that are stored while it fires, and that report its resolution. */
export interface AlertSummary {
  /** The ID of the check, such as `jobs.failing`. */
  readonly check: string;
  readonly severity: AlertSeverity;
  /** A label such as `job shop in default`. Jobs and nodes choose parts of it, so receivers must escape it. */
  readonly subject: string;
}

export interface FiringAlert extends AlertSummary {
  /** One line that quotes no output, because output can contain secrets. */
  readonly cause: string;
  readonly remedy: string;
}

/**
 * The changes since the last notification. One of the lists may be empty, and both may be long. They are ordered
 * round-robin by namespace, so that a message with room for only the first alerts still covers every team.
 */
export interface Notification {
  /** The name of the region, or an empty string if the watcher has never reached it. */
  readonly region: string;
  /** The alerts that have started firing, or have become critical. */
  readonly began: readonly FiringAlert[];
  readonly ended: readonly AlertSummary[];
}

export const isCritical = ({ severity }: AlertSummary): boolean => severity === 'critical';

export const criticalFirst = <T extends AlertSummary>(alerts: readonly T[]): readonly T[] =>
  alerts.toSorted((a, b) => Number(isCritical(b)) - Number(isCritical(a)));
