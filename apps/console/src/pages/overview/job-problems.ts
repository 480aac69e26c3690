import type { JobHealth } from '@steppe/api';
import { jobLink } from '../../data/job-link.js';
import { timeOf, type Problem } from './problem.js';

/** The kinds of health that need attention, the worst first. */
export const TROUBLED = ['failing', 'blocked', 'degraded'] as const;
/** Every health, the worst first. */
export const HEALTHS: readonly string[] = [...TROUBLED, 'deploying', 'healthy', 'complete', 'stopped'];
/** The filter of the list of jobs that stands for all of {@link TROUBLED}. */
export const NEEDS_ATTENTION = 'needs attention';
/** Jobs that another job has launched are on its page, and it has their problems. */
export const NOT_LAUNCHED = 'ParentID == ""';

function causeLink({ AllocID, EvalID }: JobHealth): string | undefined {
  if (AllocID !== undefined) return `/allocations/${AllocID}`;
  return EvalID === undefined ? undefined : `/evaluations/${EvalID}`;
}

export function jobProblem(job: JobHealth): Problem | undefined {
  const status = TROUBLED.find((each) => each === job.Status);
  return (
    status && {
      kind: 'job',
      key: `${job.Namespace}/${job.ID}`,
      status,
      subject: job.Name ?? job.ID,
      namespace: job.Namespace,
      href: jobLink(job),
      cause: job.Reason || 'Your token does not allow reading the cause',
      causeHref: causeLink(job),
      sinceMs: timeOf(job.Since),
    }
  );
}
