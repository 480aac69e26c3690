import type { Evaluation } from '@steppe/api';

type Outcome = Pick<Evaluation, 'Status' | 'FailedTGAllocs'>;

/**
 * Returns the groups that currently cannot be placed, with the reasons.
 * @param evaluations - the job's evaluations, newest first. The failures of older ones are stale.
 */
export function currentFailures(evaluations: readonly Outcome[]): Evaluation['FailedTGAllocs'] {
  const newest = (wanted: Evaluation['Status']) => evaluations.find(({ Status }) => Status === wanted);
  return (newest('blocked') ?? newest('complete'))?.FailedTGAllocs;
}
