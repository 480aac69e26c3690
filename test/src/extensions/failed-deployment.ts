import { eventually } from '@steppe/testing';
import type { ApiClient } from '../kit/api-client.js';

/** Registers a job that no node can run, and fails its deployment. */
export async function failDeployment(agent: ApiClient, jobId: string): Promise<void> {
  const TaskGroups = [{ Name: 'app', Tasks: [{ Name: 'main', Driver: 'raw_exec', Config: { command: 'true' } }] }];
  await eventually(() => agent.put('/v1/jobs', { Job: { ID: jobId, Datacenters: ['nowhere'], TaskGroups } }));
  await eventually(async () => {
    const deployment = await agent.json<{ ID: string; Status: string } | null>(`/v1/job/${jobId}/deployment`);
    if (deployment === null) throw new Error(`${jobId} has no deployment yet`);
    if (deployment.Status !== 'failed') await agent.put(`/v1/deployment/fail/${deployment.ID}`, {});
  });
}
