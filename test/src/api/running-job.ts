import { eventually } from '@steppe/testing';
import type { TestAgent } from '../kit/test-agent.js';
import { sampleJob } from './scheduling-agent.js';

export interface RunningAlloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<
    Record<
      string,
      {
        readonly State: string;
        readonly Restarts: number;
        readonly StartedAt: string;
        readonly Events: readonly { readonly Type: string; readonly DisplayMessage: string }[];
      }
    >
  >;
}

/** A task that runs a shell script. */
export const shellTask = (Name: string, script: string, rest: object = {}) => ({
  Name,
  Driver: 'raw_exec',
  Config: { command: '/bin/sh', args: ['-c', script] },
  Resources: { CPU: 1, MemoryMB: 10 },
  ...rest,
});

/** Registers a job with one allocation and waits until it runs. @param changes - changes to the group, in API format */
export async function runJob(
  agent: TestAgent,
  id: string,
  tasks: readonly object[],
  { token = 'root', ...changes }: { readonly token?: string; readonly [field: string]: unknown } = {},
): Promise<RunningAlloc> {
  const Job = sampleJob(id, {
    TaskGroups: [{ Name: 'g', Count: 1, EphemeralDisk: { SizeMB: 101 }, Tasks: tasks, ...changes }],
  });
  const reply = await agent.request('/v1/jobs', { method: 'PUT', token, body: JSON.stringify({ Job }) });
  if (reply.status !== 200) throw new Error(`job ${id}: ${reply.status} ${reply.text}`);
  let alloc: RunningAlloc | undefined;
  await eventually(async () => {
    const allocs = (await agent.request(`/v1/job/${id}/allocations`, { token })).json() as RunningAlloc[];
    alloc = allocs.find(({ ClientStatus }) => ClientStatus === 'running');
    if (alloc === undefined)
      throw new Error(`job ${id} is not running: ${JSON.stringify(allocs.map(({ TaskStates }) => TaskStates))}`);
  });
  return alloc as RunningAlloc;
}
