import { eventually } from '@steppe/testing';
import { getJson, request } from '../kit/requests.js';

/** Registers a job that no node can run, and fails its deployment. @param url - of an agent without ACLs */
export async function failDeployment(url: string, jobId: string): Promise<void> {
  const TaskGroups = [{ Name: 'app', Tasks: [{ Name: 'main', Driver: 'raw_exec', Config: { command: 'true' } }] }];
  const body = { Job: { ID: jobId, Datacenters: ['nowhere'], TaskGroups } };
  await eventually(async () => {
    const { status, text } = await request(`${url}/v1/jobs`, { method: 'PUT', body });
    if (status !== 200) throw new Error(text);
  });
  await eventually(async () => {
    const deployment = await getJson<{ ID: string; Status: string } | null>(`${url}/v1/job/${jobId}/deployment`);
    if (deployment === null) throw new Error(`${jobId} has no deployment yet`);
    if (deployment.Status === 'failed') return;
    const { status, text } = await request(`${url}/v1/deployment/fail/${deployment.ID}`, { method: 'PUT', body: {} });
    if (status !== 200) throw new Error(text);
  });
}
