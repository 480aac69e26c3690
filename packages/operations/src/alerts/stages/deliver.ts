// The deliver stage sends a batch of changes, and applies them only if the receiver has accepted them.
import { roundRobin } from '../../round-robin.js';
import type { TrackedAlert, Transition } from '../alert.js';
import { criticalFirst, type Notification } from '../notification.js';
import { MAX_RESOLUTIONS } from './damp.js';

/** Makes one attempt to notify the receiver, and resolves to whether it has succeeded. */
export type Send = (changes: Pick<Notification, 'began' | 'ended'>) => Promise<boolean>;

/**
 * Returns the updated alerts. After a failure they are unchanged, so the next poll retries the changes that still
 * apply.
 */
export async function deliver(
  alerts: readonly TrackedAlert[],
  batch: readonly Transition[],
  send: Send,
): Promise<readonly TrackedAlert[]> {
  if (batch.length === 0 || !(await send(changesIn(batch)))) return alerts;
  const applied = new Map(batch.map((transition) => [transition.tracked.id, apply(transition)]));
  return alerts.map((tracked) => applied.get(tracked.id) ?? tracked);
}

function changesIn(batch: readonly Transition[]): Pick<Notification, 'began' | 'ended'> {
  const firing = batch.filter((transition) => transition.type === 'fire').map(({ alert }) => alert);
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
  return transition.type === 'fire'
    ? { ...tracked, check: transition.alert.check, notified: transition.alert.severity }
    : { ...tracked, notified: undefined, resolutions: Math.min(tracked.resolutions + 1, MAX_RESOLUTIONS) };
}
