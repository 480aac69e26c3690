import type { Job, TaskGroup } from '@steppe/api';
import { goQuote } from '@steppe/values';

/** The groups of a job, or only the named one. @throws an `Error` if they can never have allocations */
export function selectGroups(job: Job, name: string | undefined): readonly TaskGroup[] {
  if (job.ParentID === '' && (job.Periodic || job.ParameterizedJob)) {
    throw new Error(
      `Job ${goQuote(job.ID)} only launches other jobs. Name one of those, which "steppe job status" lists`,
    );
  }
  const all = job.TaskGroups ?? [];
  const groups = all.filter(({ Name }) => name === undefined || Name === name);
  if (groups.length > 0) return groups;
  const names = all.map(({ Name }) => Name).join(', ');
  throw new Error(`Job ${goQuote(job.ID)} has no group ${goQuote(name ?? '')}. Its groups: ${names}`);
}
