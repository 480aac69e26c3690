// The damp stage keeps a flapping alert firing, so that it does not flood the receiver with resolutions and repeats.
// It also collects the repeats of a series in summaries.
import { MAX_TRACKED_ALERTS } from '../alert-state.js';
import { isActive, type Schedule, type TrackedAlert, type Transition } from '../alert.js';
import { HOLD_MS } from '../timings.js';

const MINUTE_MS = 60_000;
/** How long an alert must be absent before it resolves, indexed by the number of its recent resolutions. */
const RESOLVE_DELAYS_MS = [HOLD_MS, HOLD_MS, 15 * MINUTE_MS, 60 * MINUTE_MS] as const;
/** How long after the last occurrence that was told a series fires again, indexed by the number of its notifications. */
const SUMMARY_DELAYS_MS = [0, 60 * MINUTE_MS, 6 * 60 * MINUTE_MS, 24 * 60 * MINUTE_MS] as const;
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
  const { resolutions, absentMs = 0, toldMs } = transition.tracked;
  if (transition.type === 'fire') {
    const { series } = transition.alert;
    if (series === undefined || toldMs === undefined) return transition;
    // The absolute value keeps a clock that was set back from postponing the summary for as long. The age is
    // that of the last poll that has found the series.
    const sinceToldMs = Math.abs(series.lastMs - toldMs) + series.ageMs + absentMs;
    const dueInMs = Math.max(transition.dueInMs, (SUMMARY_DELAYS_MS[resolutions] ?? 0) - sinceToldMs);
    return { ...transition, dueInMs };
  }
  return { ...transition, dueInMs: (RESOLVE_DELAYS_MS[resolutions] ?? HOLD_MS) - absentMs };
}
