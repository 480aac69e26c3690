// The stored form of the tracked alerts, with which a restarted watcher neither repeats nor loses an alert.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import type { TrackedAlert } from './alert.js';
import type { AlertSummary } from './notification.js';

/** Together with the limit on subjects, this limit keeps the stored text below 48 KiB. */
export const MAX_TRACKED_ALERTS = 320;
const MAX_SUBJECT_BYTES = 90;
/** The lengths of the two ends that remain of a longer subject. */
const SUBJECT_HEAD = 50;
const SUBJECT_TAIL = 32;
const ELLIPSIS = '...';

/** A row stores the notified severity as an index of this list. */
const SEVERITIES = [undefined, 'warning', 'critical'] as const;
const ROW = v.tuple([v.string(), v.string(), v.string(), v.string(), v.picklist([0, 1, 2]), v.number()]);
const STATE = v.object({ version: v.literal(1), entries: v.pipe(v.array(ROW), v.maxLength(MAX_TRACKED_ALERTS)) });

/** Shortens a long subject in the middle, because its end has the namespace or ID that distinguishes it. */
export function storedSubject(subject: string): string {
  if (Buffer.byteLength(JSON.stringify(subject)) <= MAX_SUBJECT_BYTES) return subject;
  const ascii = subject.replaceAll(/[^\w ./()-]/g, '?');
  if (ascii.length <= SUBJECT_HEAD + ELLIPSIS.length + SUBJECT_TAIL) return ascii;
  return ascii.slice(0, SUBJECT_HEAD) + ELLIPSIS + ascii.slice(-SUBJECT_TAIL);
}

/** The text omits pending alerts and all times, so that most polls leave it unchanged and need no write. */
export function encodeState(alerts: readonly TrackedAlert[]): string {
  const entries = alerts
    .filter(({ notified, resolutions }) => notified !== undefined || resolutions > 0)
    .map(({ id, owner, check, subject, notified, resolutions }) => [
      id,
      owner,
      check,
      subject,
      SEVERITIES.indexOf(notified),
      resolutions,
    ]);
  return JSON.stringify({ version: 1, entries });
}

/** Returns `undefined` if the text is not a valid state. */
export const decodeState = (text: string): readonly TrackedAlert[] | undefined =>
  tryDecodeJson(STATE, text)?.entries.map(([id, owner, check, subject, severity, resolutions]) => ({
    id,
    owner,
    check,
    subject,
    notified: SEVERITIES[severity],
    resolutions,
  }));

/** Lists the alerts of a stored state that are firing, as far as the receiver knows. */
export const notifiedAlerts = (text: string | undefined): readonly AlertSummary[] =>
  (decodeState(text ?? '') ?? []).flatMap(({ check, notified, subject }) =>
    notified === undefined ? [] : { check, severity: notified, subject },
  );
