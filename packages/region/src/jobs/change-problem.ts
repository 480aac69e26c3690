import type { Job } from '@steppe/domain';
import { goQuote } from '@steppe/values';

/** Why a job cannot replace the existing one with its name; `undefined` if it can. */
export function changeProblem(job: Job, existing: Job): string | undefined {
  // The placeholder for an unreadable version has no real fields to compare.
  if (existing.taskGroups.length === 0) return undefined;
  if (job.type !== existing.type) {
    return `cannot update job from type ${goQuote(existing.type)} to ${goQuote(job.type)}`;
  }
  return (
    kindProblem('periodic', isPeriodic(job), isPeriodic(existing)) ??
    kindProblem('parameterized', isParameterized(job), isParameterized(existing)) ??
    (job.dispatched === existing.dispatched ? undefined : "field 'Dispatched' is read-only")
  );
}

function kindProblem(kind: string, isNow: boolean, wasBefore: boolean): string | undefined {
  if (isNow === wasBefore) return undefined;
  return isNow ? `cannot update non-${kind} job to being ${kind}` : `cannot update ${kind} job to being non-${kind}`;
}

const isPeriodic = ({ periodic }: Job): boolean => periodic !== undefined;
const isParameterized = ({ parameterized, dispatched }: Job): boolean => parameterized !== undefined && !dispatched;
