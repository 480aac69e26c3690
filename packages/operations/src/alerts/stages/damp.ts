// The damp stage keeps a flapping alert firing, so that it does not flood the receiver with resolutions and repeats.
import { MAX_TRACKED_ALERTS } from '../alert-state.js';
import { isActive, type Schedule, type TrackedAlert, type Transition } from '../alert.js';
import { HOLD_MS } from '../timings.js';

const MINUTE_MS = 60_000;
/** How long an alert must be absent before it resolves, indexed by the number of its recent resolutions. */
const RESOLVE_DELAYS_MS = [HOLD_MS, HOLD_MS, 15 * MINUTE_MS, 60 * MINUTE_MS] as const;
/** An alert that has been absent for this long starts again without a history. */
const HISTORY_MS = 120 * MINUTE_MS;

/** Further resolutions are not counted, because they would not lengthen the delay. */
export const MAX_RESOLUTIONS: number = RESOLVE_DELAYS_MS.length - 1;

/**
 * Postpones the resolution of alerts that have resolved recently, and forgets resolved alerts that have stayed away.
 */
export function damp({ alerts, transitions }: Schedule): Schedule {
  const history = alerts.filter((tracked) => !isActive(tracked) && hasResolvedRecently(tracked));
  // The history comes last, so that a full state drops it first.
  const kept = new Set([...alerts.filter(isActive), ...history].slice(0, MAX_TRACKED_ALERTS));
  return { alerts: [...kept], transitions: transitions.filter(({ tracked }) => kept.has(tracked)).map(postpone) };
}

const hasResolvedRecently = ({ resolutions, absentMs = 0 }: TrackedAlert): boolean =>
  resolutions > 0 && absentMs < HISTORY_MS;

function postpone(transition: Transition): Transition {
  if (transition.type !== 'resolve') return transition;
  const { resolutions, absentMs = 0 } = transition.tracked;
  return { ...transition, dueInMs: (RESOLVE_DELAYS_MS[resolutions] ?? HOLD_MS) - absentMs };
}
