import { shellWord } from '@steppe/command-line';
import { shorten } from '@steppe/values';
import { given, type Check, type Severity } from './check.js';

const STATUS = '`steppe job status -namespace=NAMESPACE JOB`';

const ofStatus = (status: string, severity: Severity, remedy: string): Check => ({
  id: `jobs.${status}`,
  judge: ({ region }) =>
    given(region.jobs, (jobs) => [
      ...jobs
        .filter((job) => job.status === status)
        .map(({ namespace, id, reason }) => ({
          severity,
          subject: `job ${shorten(id)} in ${namespace}`,
          cause: reason === '' ? `It is ${status}` : reason,
          remedy,
          values: { NAMESPACE: shellWord(namespace), JOB: `${id.startsWith('-') ? '-- ' : ''}${shellWord(id)}` },
        })),
      ...given(region.seesAllJobs, () => [], 'other namespaces'),
    ]),
});

export const JOB_CHECKS: readonly Check[] = [
  ofStatus(
    'failing',
    'critical',
    `Correct the job and run it again, or revert or stop it. ${STATUS} shows the failures.`,
  ),
  ofStatus(
    'blocked',
    'warning',
    `Add what it lacks, or change the job; it then starts by itself. ${STATUS} shows what is missing.`,
  ),
  ofStatus('degraded', 'warning', `${STATUS} shows which allocations are missing or unhealthy, and why.`),
  ofStatus(
    'deploying',
    'warning',
    `Unless the task is still starting, correct it or its check; otherwise the deployment fails at its deadline. ${STATUS} shows the check.`,
  ),
];
