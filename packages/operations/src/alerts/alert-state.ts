// The stored form of the tracked alerts, with which a restarted watcher neither repeats nor loses an alert.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { isActive, type Alert, type TrackedAlert } from './alert.js';
import type { AlertSummary } from './notification.js';
import { HOLD_MS } from './timings.js';

/** Together with the limit on subjects, this limit keeps the stored text below 60 KiB, which fits into a variable. */
export const MAX_TRACKED_ALERTS = 320;
const MAX_SUBJECT_BYTES = 90;
/** The lengths of the two ends that remain of a longer subject. */
const SUBJECT_HEAD = 50;
const SUBJECT_TAIL = 32;
const ELLIPSIS = '...';

/** A row stores the notified severity as an index of this list. */
const SEVERITIES = [undefined, 'warning', 'critical'] as const;
/** What a restart must not reset. Steppe 0.6.0 stored none of it, and ignores it. */
const PROGRESS = v.object({
  /** The percentage of the hold time that a pending alert has lasted. */
  held: v.optional(v.number()),
  /** The severity of a pending event. */
  event: v.optional(v.picklist([1, 2])),
  /** For how many seconds the alert has been absent. */
  gone: v.optional(v.number()),
  told: v.optional(v.number()),
});
const ROW = v.tuple([
  v.string(),
  v.string(),
  v.string(),
  v.string(),
  v.picklist([0, 1, 2]),
  v.number(),
  v.optional(PROGRESS),
]);
const STATE = v.object({
  version: v.literal(1),
  entries: v.pipe(v.array(ROW), v.maxLength(MAX_TRACKED_ALERTS)),
  undelivered: v.optional(v.boolean()),
});

export interface AlertState {
  readonly alerts: readonly TrackedAlert[];
  /** Whether the last attempt to send a notification has failed. */
  readonly isUndelivered?: boolean | undefined;
}

/** Shortens a long subject in the middle, because its end has the namespace or ID that distinguishes it. */
export function storedSubject(subject: string): string {
  if (Buffer.byteLength(JSON.stringify(subject)) <= MAX_SUBJECT_BYTES) return subject;
  const ascii = subject.replaceAll(/[^\w ./()-]/g, '?');
  if (ascii.length <= SUBJECT_HEAD + ELLIPSIS.length + SUBJECT_TAIL) return ascii;
  return ascii.slice(0, SUBJECT_HEAD) + ELLIPSIS + ascii.slice(-SUBJECT_TAIL);
}

/** The text changes only while an alert is about to fire or to resolve, so that most polls need no write. */
export function encodeState({ alerts, isUndelivered }: AlertState): string {
  const entries = alerts
    .filter((tracked) => isActive(tracked) || tracked.resolutions > 0)
    .map((tracked) => {
      const { id, owner, check, subject, notified, resolutions } = tracked;
      const progress = progressOf(tracked);
      const row = [id, owner, check, subject, SEVERITIES.indexOf(notified), resolutions];
      return Object.values(progress).some((value) => value !== undefined) ? [...row, progress] : row;
    });
  return JSON.stringify({ version: 1, entries, undelivered: isUndelivered || undefined });
}

function progressOf(tracked: TrackedAlert): v.InferOutput<typeof PROGRESS> {
  const { pending, absentMs, toldMs } = tracked;
  // The polls find a series again, with all that has occurred since it was told.
  const isEvent = pending?.alert.isEvent === true && pending.alert.series === undefined;
  const isLeaving = absentMs !== undefined && isActive(tracked) && !isEvent;
  return {
    held: pending && Math.min(100, Math.ceil(100 * pending.progress)),
    event: isEvent ? (pending.alert.severity === 'critical' ? 2 : 1) : undefined,
    gone: isLeaving ? Math.round(absentMs / 1_000) : undefined,
    told: toldMs,
  };
}

/** Returns `undefined` if the text is not a valid state. */
export function decodeState(text: string): AlertState | undefined {
  const state = tryDecodeJson(STATE, text);
  return state && { alerts: state.entries.map(trackedOf), isUndelivered: state.undelivered };
}

function trackedOf(row: v.InferOutput<typeof ROW>): TrackedAlert {
  const [id, owner, check, subject, notified, resolutions, { held, event, gone, told } = {}] = row;
  // The next poll that finds the alert replaces this one, so it is sent only for an event that is over.
  const alert: Alert = {
    id,
    owner,
    check,
    subject,
    severity: SEVERITIES[event ?? 1],
    holdMs: HOLD_MS,
    isEvent: event !== undefined,
    cause: 'A run has failed before the watcher restarted',
    remedy: '`steppe job status` shows the runs of the job.',
  };
  return {
    id,
    owner,
    check,
    subject,
    notified: SEVERITIES[notified],
    resolutions,
    toldMs: told,
    pending: held === undefined ? undefined : { alert, progress: held / 100 },
    absentMs: gone === undefined ? undefined : gone * 1_000,
  };
}

/** Lists the alerts of a stored state that are firing, as far as the receiver knows. */
export const notifiedAlerts = (text: string | undefined): readonly AlertSummary[] =>
  (decodeState(text ?? '')?.alerts ?? []).flatMap(({ check, notified, subject }) =>
    notified === undefined ? [] : { check, severity: notified, subject },
  );
