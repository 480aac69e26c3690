import type { JobHealth, JobListStub } from '@steppe/api';

/** The result of a child job in a word. Its own status is `dead` after success and failure alike. */
export function resultOf(child: JobListStub, health: Pick<JobHealth, 'Status'> | undefined): string {
  if (health !== undefined) {
    const { Status } = health;
    return Status === 'healthy' ? 'running' : Status === 'deploying' ? 'pending' : Status;
  }
  if (child.Stop) return 'stopped';
  if (child.Status !== 'dead') return child.Status;
  const groups = Object.values(child.JobSummary.Summary);
  return groups.some(({ Complete, Failed, Lost }) => Complete === 0 && Failed + Lost > 0) ? 'failing' : 'complete';
}
