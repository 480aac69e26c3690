import type { ApiClient, Deployment } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { buildFailureSection } from '../alloc/causes/failure-text.js';
import { failuresOf, type Failure, type ListedAlloc } from '../alloc/causes/failure.js';
import type { CliIo } from '../shared/cli-io.js';
import { inNamespace } from '../shared/in-namespace.js';

/** The allocations that ran a failed version of their job, as they were then. */
export function allocsOfVersion(allocs: readonly ListedAlloc[], version: number): readonly ListedAlloc[] {
  return allocs.flatMap((alloc) => {
    if (alloc.JobVersion === version) return [alloc];
    // A revert updates allocations in place if it can. Only the events about their checks still name the version.
    const states = Object.entries(alloc.TaskStates ?? {}).flatMap(([name, state]) => {
      const Events = (state.Events ?? []).filter(({ Details }) => ({ ...Details })['job_version'] === `${version}`);
      return Events.length === 0 ? [] : [[name, { ...state, Events }] as const];
    });
    if (states.length === 0) return [];
    const DeploymentStatus = { Canary: false, ModifyIndex: 0, Timestamp: '', Healthy: false };
    return [
      {
        ...alloc,
        JobVersion: version,
        DesiredStatus: 'stop',
        DeploymentStatus,
        TaskStates: Object.fromEntries(states),
      },
    ];
  });
}

/** Reads why the allocations of a deployment are not healthy. Sends no request if all of them are. */
export async function fetchDeploymentFailures(
  client: ApiClient,
  deployment: Deployment,
  signal?: AbortSignal,
): Promise<readonly Failure[]> {
  const { ID, JobID, JobVersion, Namespace: namespace, Status, TaskGroups } = deployment;
  const isHealthy = Object.values(TaskGroups ?? {}).every(
    ({ PlacedAllocs, HealthyAllocs }) => HealthyAllocs >= PlacedAllocs,
  );
  if (isHealthy || Status === 'successful' || Status === 'cancelled') return [];
  const allocs =
    Status === 'failed'
      ? allocsOfVersion(await client.get('/v1/job/{id}/allocations', { id: JobID, namespace }, { signal }), JobVersion)
      : await client.get('/v1/deployment/allocations/{id}', { id: ID, ...inNamespace(namespace) }, { signal });
  return failuresOf(allocs ?? [], Date.now());
}

export const unreadableAllocs = (error: unknown): string =>
  `Cannot read the allocations to look for failures: ${oneLine(errorMessage(error))}`;

/** Prints the section about the failures of a deployment, if there are any. Never rejects. */
export async function printDeploymentFailures(
  client: ApiClient,
  deployment: Deployment,
  { io, isVerbose }: { readonly io: CliIo; readonly isVerbose: boolean },
): Promise<void> {
  try {
    const text = await buildFailureSection(client, await fetchDeploymentFailures(client, deployment), { isVerbose });
    if (text !== '') io.writeOut(`\n${text}\n`);
  } catch (error) {
    io.writeError(`${unreadableAllocs(error)}\n`);
  }
}
