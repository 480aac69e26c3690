// The hold stage delays every change of an alert until it has lasted, so that brief problems cause no notification.
import { storedSubject } from '../alert-state.js';
import {
  digest,
  isActive,
  type Alert,
  type Evaluation,
  type Schedule,
  type TrackedAlert,
  type Transition,
} from '../alert.js';
import { applyQuotas } from '../quotas.js';
import { HOLD_MS } from '../timings.js';

/** Updates the tracked alerts with the result of a poll, and computes when each of them fires or resolves. */
export function hold(previous: readonly TrackedAlert[], evaluation: Evaluation, elapsedMs: number): Schedule {
  const admitted = applyQuotas(previous.filter(isActive), evaluation.alerts);
  const present = new Map(admitted.map((alert) => [alert.id, alert]));
  const knownIds = new Set(previous.map(({ id }) => id));
  const notifiedIds = new Set(previous.filter(({ notified }) => notified !== undefined).map(({ id }) => id));
  const isFrozen = (tracked: TrackedAlert): boolean =>
    (tracked.notified ?? tracked.toldMs) !== undefined && evaluation.isUnknown(tracked);
  const found = (tracked: TrackedAlert, alert: Alert): TrackedAlert => {
    const isCovered = notifiedIds.has(alert.series?.coveredBy ?? '');
    return whilePresent(isCovered ? { ...tracked, toldMs: alert.series?.lastMs } : tracked, alert, elapsedMs);
  };

  const updated = previous.map((tracked) => {
    const alert = present.get(tracked.id);
    if (alert !== undefined) return found(tracked, alert);
    return isFrozen(tracked) ? { ...tracked, pending: undefined } : whileAbsent(tracked, elapsedMs);
  });
  const added = [...present.values()].filter(({ id }) => !knownIds.has(id)).map((each) => found(untracked(each), each));
  const alerts = [...updated, ...added];
  const transitions = alerts.flatMap((tracked) => [
    ...firing(tracked),
    ...(isFrozen(tracked) ? [] : resolution(tracked)),
  ]);
  return { alerts, transitions };
}

const untracked = (alert: Alert): TrackedAlert => ({
  id: alert.id,
  check: alert.check,
  subject: storedSubject(alert.subject),
  owner: digest(alert.owner),
  resolutions: 0,
});

function whilePresent(tracked: TrackedAlert, alert: Alert, elapsedMs: number): TrackedAlert {
  const { notified, pending, toldMs } = tracked;
  const needsNotification = alert.series
    ? alert.series.lastMs !== toldMs
    : notified === undefined || (notified === 'warning' && alert.severity === 'critical');
  // The progress is a fraction because the hold time can change between polls, as it does when maintenance ends.
  const progress = pending === undefined ? 0 : pending.progress + elapsedMs / alert.holdMs;
  return { ...tracked, absentMs: undefined, pending: needsNotification ? { alert, progress } : undefined };
}

function whileAbsent(tracked: TrackedAlert, elapsedMs: number): TrackedAlert {
  const { pending } = tracked;
  const absentMs = tracked.absentMs === undefined ? 0 : tracked.absentMs + elapsedMs;
  // An event stays pending until it is delivered.
  if (pending?.alert.isEvent === true) {
    const progress = pending.progress + elapsedMs / pending.alert.holdMs;
    return { ...tracked, absentMs, pending: { ...pending, progress } };
  }
  // A short absence keeps the progress, so that an intermittent problem fires eventually.
  return { ...tracked, absentMs, pending: absentMs < HOLD_MS ? pending : undefined };
}

function firing(tracked: TrackedAlert): readonly Transition[] {
  if (tracked.pending === undefined) return [];
  const { alert, progress } = tracked.pending;
  if (tracked.absentMs !== undefined && alert.isEvent !== true) return [];
  return [{ type: 'fire', tracked, alert, dueInMs: (1 - progress) * alert.holdMs }];
}

function resolution(tracked: TrackedAlert): readonly Transition[] {
  const { notified, absentMs } = tracked;
  if (notified === undefined || absentMs === undefined) return [];
  return [{ type: 'resolve', tracked, dueInMs: HOLD_MS - absentMs }];
}
