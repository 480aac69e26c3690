import type { ApiClient, Deployment, Evaluation, Job } from '@steppe/api';
import { placementFailures, type PlacementFailures } from '#workstation';
import { section } from '../format/section.js';

const hasFailures = ({ FailedTGAllocs }: Evaluation): boolean => Object.keys(FailedTGAllocs ?? {}).length > 0;
const isSystem = ({ Type }: Pick<Job | Evaluation, 'Type'>): boolean => Type === 'system' || Type === 'sysbatch';

const lastChangedFirst = (evals: readonly Evaluation[]): readonly Evaluation[] =>
  evals.toSorted((a, b) => (b.ModifyIndex ?? 0) - (a.ModifyIndex ?? 0));

/**
 * The placement failures of a system or sysbatch job on all its nodes. Its blocked evaluations cover one node each, and it has
 * none if no node is feasible.
 */
export function systemFailures(job: Job, evals: readonly Evaluation[]): PlacementFailures | undefined {
  if (job.Stop || !isSystem(job)) return undefined;
  const latest = lastChangedFirst(evals).find(({ Status }) => Status === 'complete');
  return latest !== undefined && hasFailures(latest) ? latest.FailedTGAllocs : undefined;
}

/** The section about the allocations that a deployment could not place; empty if there are none, or if that is unknown. */
export async function buildUnplacedSection(client: ApiClient, deployment: Deployment): Promise<string> {
  const { ID, JobID: id, Namespace: namespace, Status, TaskGroups } = deployment;
  const short = Object.entries(TaskGroups ?? {})
    .filter(([, { PlacedAllocs, DesiredTotal }]) => PlacedAllocs < DesiredTotal)
    .map(([group]) => group);
  if (short.length === 0 || Status === 'successful' || Status === 'cancelled') return '';
  const evals = lastChangedFirst(await client.get('/v1/job/{id}/evaluations', { id, namespace }).catch(() => []));
  const own = evals.filter(({ DeploymentID }) => DeploymentID === ID);
  const latest =
    Status === 'failed'
      ? own.find(hasFailures)
      : (own.find((each) => isSystem(each) && each.Status === 'complete') ??
        evals.find((each) => each.Status === 'blocked'));
  const failed = Object.entries(latest?.FailedTGAllocs ?? {}).filter(([group]) => short.includes(group));
  return failed.length === 0 ? '' : section('Placement Failure', placementFailures(Object.fromEntries(failed)));
}
