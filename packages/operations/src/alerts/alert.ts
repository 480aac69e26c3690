// The values that pass between the stages of the alert pipeline.
import { createHash } from 'node:crypto';
import type { AlertSeverity, FiringAlert } from './notification.js';

/** A problem that the current poll has found. */
export interface Alert extends FiringAlert {
  /** A fingerprint that stays the same while the problem lasts. */
  readonly id: string;
  /** The quota that the alert counts against: that of its namespace, or of its check if it has no namespace. */
  readonly owner: string;
  /** How long the alert must last before it fires. */
  readonly holdMs: number;
  /** An event, such as a failed cron run, fires even if it is over before its hold time has passed. */
  readonly isEvent?: boolean;
  /** A series, such as the crashes of a job, fires again for later occurrences, and never resolves. */
  readonly series?: Series | undefined;
}

export interface Series {
  /** The time of the last occurrence, which identifies it. */
  readonly lastMs: number;
  /** How long ago that was. */
  readonly ageMs: number;
  /** The ID of the alert that reports the same occurrences, if they are frequent enough to be a lasting problem. */
  readonly coveredBy?: string | undefined;
}

/** The result of one poll. */
export interface Evaluation {
  readonly alerts: readonly Alert[];
  /** Whether the poll lacked the data to evaluate an alert. The absence of such an alert does not resolve it. */
  readonly isUnknown: (alert: Pick<TrackedAlert, 'check' | 'subject' | 'owner'>) => boolean;
}

/** An alert that is pending, is firing, or has resolved recently. */
export interface TrackedAlert extends Pick<Alert, 'id' | 'check' | 'subject'> {
  /** The digest of the alert's owner. */
  readonly owner: string;
  /** The severity of which the receiver was notified. It is set only while the alert fires. */
  readonly notified?: AlertSeverity | undefined;
  /** How often the alert has resolved recently, which measures its flapping. */
  readonly resolutions: number;
  /** A new or escalated alert that awaits its notification, and the fraction of its hold time that has passed. */
  readonly pending?: { readonly alert: Alert; readonly progress: number } | undefined;
  /** How long the polls have not found the alert. It is unset while they find it. */
  readonly absentMs?: number | undefined;
  /** Of a series: the last occurrence that the receiver knows of. `resolutions` then counts the notifications. */
  readonly toldMs?: number | undefined;
}

/** An upcoming change of an alert. It is due when `dueInMs` is no longer positive. */
export type Transition = { readonly tracked: TrackedAlert; readonly dueInMs: number } & (
  | { readonly type: 'fire'; readonly alert: Alert }
  | { readonly type: 'resolve' }
);

/** The tracked alerts after a stage, with their upcoming changes. */
export interface Schedule {
  readonly alerts: readonly TrackedAlert[];
  readonly transitions: readonly Transition[];
}

export const namespaceOwner = (namespace: string): string => `namespace ${namespace}`;

/** Whether an alert is pending or firing, or is a series that the polls still find. */
export const isActive = ({ notified, pending, toldMs, absentMs }: TrackedAlert): boolean =>
  notified !== undefined || pending !== undefined || (toldMs !== undefined && absentMs === undefined);

/** A short hash. Stored states contain its results, so a change would repeat every firing alert. */
export const digest = (...parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('base64url').slice(0, 10);
