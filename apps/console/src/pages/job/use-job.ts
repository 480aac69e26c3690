import type { AllocationListStub, Deployment, Job, JobHealth } from '@steppe/api';
import { all, equals } from '../../data/filter.js';
import type { Live } from '../../data/live-query.js';
import { newestPage } from '../../data/newest-page.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { failedDeployment, isActive } from './deployment-progress.js';
import type { JobKey } from './job-key.js';
import { hasDeployments, isLauncher } from './job-kind.js';

/** What the parts of a job's page share. */
export interface JobView {
  readonly of: JobKey;
  readonly job: Job;
  /** The job's health, or `undefined` if it could not be read. */
  readonly health: JobHealth | undefined;
  /** Whether the job has too many allocations to read them all; `allocations` is then a page of the newest. */
  readonly isLarge: boolean;
  readonly allocations: Live<readonly AllocationListStub[]>;
  /** The newest page of them. */
  readonly deployments: Live<readonly Deployment[]>;
  readonly rollout: Deployment | undefined;
  readonly failed: Deployment | undefined;
}

const PAGE_SIZE = 200;

export const newestFirst = <T extends { readonly CreateIndex?: number }>(rows: readonly T[]): readonly T[] =>
  rows.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));

export const isTroubled = (health: JobHealth | undefined): boolean =>
  health !== undefined && ['degraded', 'failing', 'blocked'].includes(health.Status);

/** Reads what the state of a job and the selected tab need. */
export function useJob(of: JobKey, job: Job, health: JobHealth | undefined, tab: string): JobView {
  const [query] = useQuery();
  const { from = '', group, status } = tab === 'allocations' ? query : {};
  const isCalm = health !== undefined && health.Status !== 'deploying' && !isTroubled(health);
  const needsDeployments = hasDeployments(job) && (!isCalm || tab === 'versions');
  const deployments = useLive(needsDeployments ? '/v1/job/{id}/deployments' : undefined, { ...of, ...newestPage() });
  const recent = job.Stop || isCalm ? [] : newestFirst(deployments.value ?? []);
  const failed = failedDeployment(job, recent);

  const count = (job.TaskGroups ?? []).reduce((sum, { Count }) => sum + (Count ?? 1), 0);
  const isLarge = Math.max(count, health?.Desired ?? 0) > PAGE_SIZE;
  const needsAllocations =
    !isLauncher(job) && (failed !== undefined || ['overview', 'allocations', 'logs'].includes(tab));
  const whole = useLive(needsAllocations && !isLarge ? '/v1/job/{id}/allocations' : undefined, of);
  const page = useLive(needsAllocations && isLarge ? '/v1/allocations' : undefined, {
    namespace: of.namespace,
    filter: all(
      equals('JobID', of.id),
      group ? equals('TaskGroup', group) : undefined,
      status ? equals('ClientStatus', status) : undefined,
    ),
    reverse: true,
    per_page: PAGE_SIZE,
    next_token: from,
  });
  const allocations = isLarge ? page : whole;
  return { of, job, health, isLarge, allocations, deployments, rollout: recent.find(isActive), failed };
}
