// The deliver stage sends a batch of changes, and applies them only if the receiver has accepted them.
import { roundRobin } from '../../round-robin.js';
import type { AlertState } from '../alert-state.js';
import type { TrackedAlert, Transition } from '../alert.js';
import { criticalFirst, type Notification } from '../notification.js';
import { MAX_RESOLUTIONS } from './damp.js';

/** Makes one attempt to notify the receiver, and resolves to whether it has succeeded. */
export type Send = (changes: Pick<Notification, 'began' | 'ended'>) => Promise<boolean>;

/**
 * Returns the updated state. After a failure its alerts are unchanged, so the next poll retries the changes that still
 * apply. If none does, it sends a notification without changes, because only a success shows that delivery works again.
 */
export async function deliver(
  { alerts, isUndelivered }: AlertState,
  batch: readonly Transition[],
  send: Send,
): Promise<AlertState> {
  if (batch.length === 0 && isUndelivered !== true) return { alerts };
  if (!(await send(changesIn(batch)))) return { alerts, isUndelivered: true };
  const applied = new Map(batch.map((transition) => [transition.tracked.id, apply(transition)]));
  return { alerts: alerts.map((tracked) => applied.get(tracked.id) ?? tracked) };
}

function changesIn(batch: readonly Transition[]): Pick<Notification, 'began' | 'ended'> {
  const due = batch.filter((transition) => transition.type === 'fire').map(({ alert }) => alert);
  // A series counts as told by the alert that covers it.
  const firing = due.filter(({ series }) => !due.some(({ id }) => id === series?.coveredBy));
  const resolved = batch.filter(({ type }) => type === 'resolve').map(({ tracked }) => tracked);
  return {
    began: roundRobin(criticalFirst(firing), ({ owner }) => owner).map(
      ({ check, severity, subject, cause, remedy }) => ({ check, severity, subject, cause, remedy }),
    ),
    ended: roundRobin(resolved, ({ owner }) => owner).map(({ check, notified = 'warning', subject }) => ({
      check,
      severity: notified,
      subject,
    })),
  };
}

function apply(transition: Transition): TrackedAlert {
  const tracked = { ...transition.tracked, pending: undefined };
  const resolutions = Math.min(tracked.resolutions + 1, MAX_RESOLUTIONS);
  if (transition.type === 'resolve') return { ...tracked, notified: undefined, resolutions };
  const { check, severity, series } = transition.alert;
  return series ? { ...tracked, toldMs: series.lastMs, resolutions } : { ...tracked, check, notified: severity };
}
