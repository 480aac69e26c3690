import { formatColumns } from '../format/columns.js';
import { formatMoment } from '../format/time.js';
import type { JobStubWire } from './job-wire.js';

/** The status of a job, marked if the job was stopped by a user. */
export const jobStatusText = ({ Status, Stop }: Pick<JobStubWire, 'Status' | 'Stop'>): string =>
  Stop ? `${Status} (stopped)` : Status;

/** The type of a job, marked if the job only launches others. */
const jobTypeText = ({ Type, Periodic, ParameterizedJob }: JobStubWire): string =>
  [Type, ...(Periodic === true ? ['periodic'] : []), ...(ParameterizedJob === true ? ['parameterized'] : [])].join('/');

export function jobTable(jobs: readonly JobStubWire[], { withNamespace }: { readonly withNamespace: boolean }): string {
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
