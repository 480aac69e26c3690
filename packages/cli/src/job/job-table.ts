import type { Job, JobListStub } from '@steppe/api';
import { formatColumns } from '../format/columns.js';
import { formatMoment } from '../format/time.js';

export type JobRow = Pick<
  JobListStub,
  'ID' | 'Namespace' | 'ParameterizedJob' | 'Periodic' | 'Priority' | 'Stop' | 'SubmitTime' | 'Type'
> &
  Pick<Job, 'Status'>;

/** The status of a job, marked if the job was stopped by a user. */
export const jobStatusText = ({ Status, Stop }: Pick<JobRow, 'Status' | 'Stop'>): string =>
  Stop ? `${Status} (stopped)` : Status;

/** The type of a job, marked if the job only launches others. */
const jobTypeText = ({ Type, Periodic, ParameterizedJob }: JobRow): string =>
  [Type, ...(Periodic === true ? ['periodic'] : []), ...(ParameterizedJob === true ? ['parameterized'] : [])].join('/');

export function jobTable(jobs: readonly JobRow[], { withNamespace }: { readonly withNamespace: boolean }): string {
  return formatColumns([
    ['ID', ...(withNamespace ? ['Namespace'] : []), 'Type', 'Priority', 'Status', 'Submit Date'],
    ...jobs.map((job) => [
      job.ID,
      ...(withNamespace ? [job.Namespace] : []),
      jobTypeText(job),
      `${job.Priority}`,
      jobStatusText(job),
      formatMoment(job.SubmitTime),
    ]),
  ]);
}
