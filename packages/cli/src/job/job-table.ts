import type { Job, JobListStub } from '@steppe/api';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';

export type JobRow = Pick<
  JobListStub,
  'ID' | 'Namespace' | 'ParameterizedJob' | 'Periodic' | 'Priority' | 'Stop' | 'SubmitTime' | 'Type'
> &
  Pick<Job, 'Status'>;

/** The status of a job, marked if the job was stopped by a user. */
export const jobStatusText = ({ Status, Stop }: Pick<JobRow, 'Status' | 'Stop'>): string =>
  Stop ? `${Status} (stopped)` : Status;

/** The type of a job, with a suffix for periodic and parameterized jobs. */
const jobTypeText = ({ Type, Periodic, ParameterizedJob }: JobRow): string =>
  [Type, ...(Periodic ? ['periodic'] : []), ...(ParameterizedJob ? ['parameterized'] : [])].join('/');

export function jobTable(jobs: readonly JobRow[], { withNamespace }: { readonly withNamespace: boolean }): string {
  return formatColumns([
    ['ID', ...(withNamespace ? ['Namespace'] : []), 'Type', 'Priority', 'Status', 'Submit Date'],
    ...jobs.map((job) => [
      job.ID,
      ...(withNamespace ? [job.Namespace] : []),
      jobTypeText(job),
      `${job.Priority}`,
      jobStatusText(job),
      formatTime(job.SubmitTime),
    ]),
  ]);
}
