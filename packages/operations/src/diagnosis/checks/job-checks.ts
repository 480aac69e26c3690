import { shellWord } from '@steppe/command-line';
import { BACKUPS_NAMESPACE } from '@steppe/domain/internal';
import { shorten } from '@steppe/values';
import type { UnhealthyJob } from '../facts/region-reader.js';
import { given, operand, type Check, type Severity } from './check.js';

const STATUS = '`steppe job status -namespace=NAMESPACE JOB`';
/** Running an unchanged job again does not replace its failed allocations. */
const RETRY =
  'After a repair outside the job, `steppe job eval -force-reschedule -namespace=NAMESPACE JOB` replaces failed allocations.';
/** The servers do not evaluate a parent. */
const RELAUNCH = {
  periodic: 'After a repair outside the job, `steppe job periodic force -namespace=NAMESPACE JOB` starts another run.',
  dispatch: 'After a repair outside the job, dispatch it again.',
};

export const jobSubject = ({ namespace, id }: Pick<UnhealthyJob, 'namespace' | 'id'>): string =>
  `job ${shorten(id)} in ${namespace}`;

export const jobValues = ({ namespace, id }: UnhealthyJob): Readonly<Record<string, string>> => ({
  NAMESPACE: shellWord(namespace),
  JOB: operand(id),
});

const ofStatus = (status: string, severity: Severity, remedy: string): Check => ({
  id: `jobs.${status}`,
  judge: ({ region }) =>
    given(region.jobs, (jobs) => [
      ...jobs
        .filter((job) => job.status === status && job.volume === undefined)
        // `jobs.backups` tells of these.
        .filter((job) => job.namespace !== BACKUPS_NAMESPACE)
        .map((job) => ({
          severity,
          subject: jobSubject(job),
          cause: job.reason || `It is ${status}`,
          remedy: job.launch === undefined ? remedy : remedy.replace(RETRY, RELAUNCH[job.launch]),
          values: jobValues(job),
        })),
      ...given(region.seesAllJobs, () => [], 'other namespaces'),
    ]),
});

export const JOB_CHECKS: readonly Check[] = [
  ofStatus(
    'failing',
    'critical',
    `${STATUS} shows the failures. Correct the job and run it again, or revert or stop it. For an app, run \`steppe deploy\` or \`steppe app revert\` in its project. ${RETRY}`,
  ),
  ofStatus(
    'blocked',
    'warning',
    `Add or repair what it lacks, or change the job; it then starts by itself. ${STATUS} shows what is missing.`,
  ),
  ofStatus('degraded', 'warning', `${STATUS} shows which allocations are missing or unhealthy, and why. ${RETRY}`),
  ofStatus(
    'deploying',
    'warning',
    `Unless the task is still starting, correct it or its check; otherwise the deployment fails at its deadline. ${STATUS} shows the check.`,
  ),
];
