import { shellWord } from '@steppe/command-line';
import { BACKUPS_NAMESPACE } from '@steppe/domain/internal';
import type { UnhealthyJob } from '../facts/job-health-rows.js';
import { namespacedSubject, namespaceSubject, OTHER_NAMESPACES } from '../subject.js';
import { given, operand, type Check, type Finding, type Severity } from './check.js';

const STATUS = '`steppe job status -namespace=NAMESPACE JOB`';
/** Running an unchanged job again replaces no failed allocation, and the servers do not evaluate a parent job. */
const RETRIES = {
  direct:
    'After a repair outside the job, `steppe job eval -force-reschedule -namespace=NAMESPACE JOB` replaces failed allocations.',
  periodic: 'After a repair outside the job, `steppe job periodic force -namespace=NAMESPACE JOB` starts another run.',
  dispatch: 'After a repair outside the job, dispatch it again.',
};

/** Returns the fields that every finding about the health of a job has. */
export function describeJob(job: UnhealthyJob): Pick<Finding, 'subject' | 'cause' | 'causeWithOutput' | 'values'> {
  const { namespace, id, status, reason, cause } = job;
  return {
    subject: namespacedSubject('job', namespace, id),
    // Servers of Steppe 0.6.0 report only the reason, which may quote secrets.
    cause: cause?.Summary || `It is ${status}`,
    causeWithOutput: reason || undefined,
    values: { NAMESPACE: shellWord(namespace), JOB: operand(id) },
  };
}

/** Defines the check for one health status. `remedy` receives the sentence that explains how to retry the job. */
const statusCheck = (status: string, severity: Severity, remedy: (retry: string) => string): Check => ({
  id: `jobs.${status}`,
  judge: ({ region }) =>
    given(region.jobs, (jobs) => [
      ...jobs
        // `jobs.volumes` and `jobs.backups` report the jobs that are left out here.
        .filter((job) => job.status === status && job.volume === undefined && job.namespace !== BACKUPS_NAMESPACE)
        .map((job) => ({ ...describeJob(job), kind: job.cause?.Kind, severity, remedy: remedy(RETRIES[job.launch]) })),
      ...given(region.seesAllJobs, () => [], OTHER_NAMESPACES),
    ]),
});

const SHARE_CHECK: Check = {
  id: 'jobs.share',
  applies: ({ region }) => 'value' in region.jobs,
  judge: ({ region }) =>
    Array.from(region.oversized ?? [], (namespace) => ({
      severity: 'warning',
      subject: namespaceSubject(namespace),
      cause:
        'It has more jobs, apps or volumes than are checked in one namespace, so some of its problems may be missed',
      remedy: 'Purge the jobs that are no longer needed, or spread them over several namespaces.',
    })),
};

export const JOB_CHECKS: readonly Check[] = [
  SHARE_CHECK,
  statusCheck(
    'failing',
    'critical',
    (retry) =>
      `${STATUS} shows the failures. Correct the job and run it again, or revert or stop it. For an app, run \`steppe deploy\` or \`steppe app revert\` in its project. ${retry}`,
  ),
  statusCheck(
    'blocked',
    'warning',
    () => `Add or repair what it lacks, or change the job; it then starts by itself. ${STATUS} shows what is missing.`,
  ),
  statusCheck(
    'degraded',
    'warning',
    (retry) => `${STATUS} shows which allocations are missing or unhealthy, and why. ${retry}`,
  ),
  statusCheck(
    'deploying',
    'warning',
    () =>
      `Unless the task is still starting, correct it or its check; otherwise the deployment fails at its deadline. ${STATUS} shows the check.`,
  ),
];
