// The group stage collects related changes in one notification, so that one incident causes one message.
import type { Transition } from '../alert.js';
import { POLL_MS } from '../timings.js';

/**
 * How early a transition is sent if another one of the same check is due. Those of other checks come one poll early.
 */
const SAME_CHECK_WINDOW_MS = 60_000;

/** Selects the transitions that are due, and those that would follow soon. Returns none unless at least one is due. */
export function group(transitions: readonly Transition[]): readonly Transition[] {
  const dueChecks = new Set(transitions.filter(({ dueInMs }) => dueInMs <= 0).map(({ tracked }) => tracked.check));
  if (dueChecks.size === 0) return [];
  const batch = transitions.filter(
    ({ tracked, dueInMs }) => dueInMs <= (dueChecks.has(tracked.check) ? SAME_CHECK_WINDOW_MS : POLL_MS),
  );
  // An event that is over can be about to fire and to resolve. Its resolution waits for a later notification.
  const firing = new Set(batch.filter(({ type }) => type === 'fire').map(({ tracked }) => tracked));
  return batch.filter(({ type, tracked }) => type === 'fire' || !firing.has(tracked));
}
