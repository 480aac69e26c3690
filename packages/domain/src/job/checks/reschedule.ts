import { goQuote } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { ReschedulePolicy } from '../policies.js';
import { CHOICES } from '../choices.js';

const MIN_DELAY_MS = 5_000;
const MIN_INTERVAL_MS = 15_000;
const FUNCTIONS: ReadonlySet<string> = new Set(CHOICES.delayFunction);

/** Problems with a reschedule policy. */
export function rescheduleProblems(policy: ReschedulePolicy): readonly string[] {
  const { attempts, intervalMs, unlimited, delayMs, delayFunction, maxDelayMs } = policy;
  if (attempts <= 0 && !unlimited) return [];
  const problems: string[] = [];
  if (attempts > 0 && intervalMs <= 0) problems.push('Interval must be a non zero value if Attempts > 0');
  if (attempts > 0 && unlimited) {
    problems.push(
      `Reschedule Policy with Attempts = ${attempts}, Interval = ${formatDurationMs(intervalMs)}, and Unlimited = true is ambiguous`,
      'If Attempts >0, Unlimited cannot also be set to true',
    );
  }
  if (delayMs < MIN_DELAY_MS) problems.push(`Delay cannot be less than 5s (got ${formatDurationMs(delayMs)})`);
  if (!FUNCTIONS.has(delayFunction)) {
    problems.push(
      `Invalid delay function ${goQuote(delayFunction)}, must be one of ["constant" "exponential" "fibonacci"]`,
    );
  }
  if (delayFunction !== 'constant') {
    // As in Nomad, the value in parentheses is the delay, not the maximum delay.
    if (maxDelayMs < MIN_DELAY_MS) problems.push(`Max Delay cannot be less than 5s (got ${formatDurationMs(delayMs)})`);
    if (maxDelayMs < delayMs) {
      problems.push(
        `Max Delay cannot be less than Delay ${formatDurationMs(delayMs)} (got ${formatDurationMs(maxDelayMs)})`,
      );
    }
  }
  if (!unlimited) {
    if (intervalMs < MIN_INTERVAL_MS) {
      problems.push(`Interval cannot be less than 15s (got ${formatDurationMs(intervalMs)})`);
    }
    problems.push(...roomProblems(policy));
  }
  return problems;
}

/** Problems with attempts that do not fit into their interval. */
function roomProblems(policy: ReschedulePolicy): readonly string[] {
  const { attempts, intervalMs, delayMs, delayFunction, maxDelayMs } = policy;
  if (delayMs <= 0 || !FUNCTIONS.has(delayFunction)) return [];
  const neededMs = timeFor(attempts, policy);
  if (neededMs <= intervalMs) return [];
  const ceiling = delayFunction === 'constant' ? '' : `, and delay ceiling ${formatDurationMs(maxDelayMs)}`;
  const how = `delay function ${goQuote(delayFunction)}${ceiling}`;
  const possible = attemptsWithin(intervalMs, policy);
  return [
    `Nomad can only make ${possible} attempts in ${formatDurationMs(intervalMs)} with initial delay ${formatDurationMs(delayMs)}${ceiling === '' ? ' and' : ','} ${how}`,
    `Set the interval to at least ${formatDurationMs(neededMs)} to accommodate ${attempts} attempts`,
  ];
}

/** Total delay of a number of attempts. */
function timeFor(attempts: number, { delayMs, delayFunction, maxDelayMs }: ReschedulePolicy): number {
  if (delayFunction === 'constant') return attempts * delayMs;
  let [before, current] = [0, delayMs];
  for (let made = 1; made < attempts; made += 1) {
    const next = delayFunction === 'exponential' ? current * 2 : before + current;
    // Once the maximum is reached, the delay stays constant.
    if (next > maxDelayMs) return beyondCeiling(delayFunction, current, maxDelayMs, attempts - made);
    [before, current] = [current, next];
  }
  return current;
}

/** As in Nomad, the first delay at the maximum is counted differently for the two functions. */
const beyondCeiling = (delayFunction: string, currentMs: number, maxDelayMs: number, left: number): number =>
  (delayFunction === 'exponential' ? currentMs : 0) + left * maxDelayMs;

/** Number of attempts that fit into an interval. */
function attemptsWithin(intervalMs: number, policy: ReschedulePolicy): number {
  let [possible, tooMany] = [0, policy.attempts];
  while (tooMany - possible > 1) {
    const middle = Math.floor((possible + tooMany) / 2);
    if (timeFor(middle, policy) <= intervalMs) possible = middle;
    else tooMany = middle;
  }
  return possible;
}
