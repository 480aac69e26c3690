import { eventually, jobSpec } from '@steppe/testing';
import { chmodSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ApiClient } from './api-client.js';
import type { BuiltAgent } from './built-agent.js';

interface Outcome {
  readonly id: string;
  readonly status: string;
  readonly output: string;
  /** The messages of the task's events, one per line. */
  readonly events: string;
}

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

const BOTH_ROLES = `
  server { enabled = true bootstrap_expect = 1 scheduler_threads = false }
  client { enabled = true network_interface = "lo" cpu_total_compute = 4000 gc_interval = "1h" }`;

let jobCount = 0;

/** Starts an agent with both roles and room for the tasks of many tests. Resolves when it accepts jobs. */
export async function startSingleNode(
  agent: BuiltAgent,
  config: string,
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  // Tasks that run as another user must reach their directories.
  chmodSync(dirname(agent.dataDir), 0o755);
  await agent.start({ config: `${BOTH_ROLES}\n${config}`, environment });
  await eventually(() => agent.json('/v1/jobs'));
}

/** Runs a task to its end, without restarts. */
export async function runBatchTask(
  agent: ApiClient,
  Driver: string,
  Config: object,
  rest: object = {},
): Promise<Outcome> {
  const ID = `job-${(jobCount += 1)}`;
  const task = { Driver, Config, Resources: { CPU: 1, MemoryMB: 128 }, ...rest };
  const never = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
  await agent.put('/v1/jobs', { Job: jobSpec(ID, { job: { Type: 'batch' }, group: { Name: 'g', ...never }, task }) });
  const alloc = await eventually(async () => {
    const [found] = await agent.json<Alloc[]>(`/v1/job/${ID}/allocations`);
    if (found === undefined || !['complete', 'failed'].includes(found.ClientStatus))
      throw new Error(JSON.stringify(found));
    return found;
  });
  const log = await agent.request(`/v1/client/fs/logs/${alloc.ID}?task=main&type=stdout&plain=true`);
  return {
    id: alloc.ID,
    status: alloc.ClientStatus,
    output: log.status === 200 ? log.text.trim() : '',
    events: (alloc.TaskStates['main']?.Events ?? []).map(({ DisplayMessage }) => DisplayMessage).join('\n'),
  };
}

export const shell = (script: string, rest: object = {}): object => ({
  command: '/bin/sh',
  args: ['-c', script],
  ...rest,
});
