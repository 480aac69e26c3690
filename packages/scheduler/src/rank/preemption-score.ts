/** Net priority at which the score is 0.5. */
const HALF_LOSS = 2_048;
const STEEPNESS = 0.0048;

/** Scores a node from 0 to 1 by the priorities of the jobs that are preempted there: the lower, the better. */
export function preemptionScore(priorities: readonly number[]): number {
  const highest = Math.max(...priorities);
  const loss = highest + priorities.reduce((sum, priority) => sum + priority, 0) / highest;
  return 1 / (1 + Math.exp(STEEPNESS * (loss - HALF_LOSS)));
}
