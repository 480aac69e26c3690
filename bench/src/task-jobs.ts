// Jobs for the benchmarks of tasks.
import { eventually } from '@steppe/testing';
import { setTimeout as pause } from 'node:timers/promises';
import type { ComparedAgent } from './compared-agents.js';

export const WITHIN_MS = 120_000;
/** Time for an agent to finish what it does after a job, so that it does not slow down the other one. */
export const CALM_MS = 500;
const CHECK_MS = 100;

export interface Batch {
  readonly registeredPerSecond: number;
  readonly finishedPerSecond: number;
  readonly cpuMsPerTask: number;
}

interface JobOptions {
  readonly id: string;
  readonly type: 'batch' | 'service';
  readonly count?: number;
  readonly command: string;
  readonly args?: readonly string[];
  /** Further fields of the task. */
  readonly more?: object;
}

export async function ask<T>(agent: ComparedAgent, path: string, options?: RequestInit): Promise<T> {
  const reply = await fetch(`${agent.url}${path}`, options);
  if (reply.status !== 200) throw new Error(await reply.text());
  return (await reply.json()) as T;
}

export async function register(agent: ComparedAgent, options: JobOptions): Promise<void> {
  await ask(agent, '/v1/jobs', { method: 'PUT', body: JSON.stringify(jobRequest(agent.driver, options)) });
}

export function jobRequest(driver: string, { id, type, count = 1, command, args = [], more }: JobOptions): object {
  const task = {
    Name: 'main',
    Driver: driver,
    Config: { command, args },
    Resources: { CPU: 1, MemoryMB: 10 },
    LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
    ...more,
  };
  const group = { Name: 'main', Count: count, Tasks: [task], EphemeralDisk: { SizeMB: 10 } };
  const job = { ID: id, Name: id, Type: type, Datacenters: ['*'], TaskGroups: [group] };
  return { Job: job };
}

/** Resolves when this many tasks of a job have a status. */
export const reached = (
  agent: ComparedAgent,
  id: string,
  status: 'Running' | 'Complete',
  count: number,
): Promise<void> =>
  eventually(WITHIN_MS, async () => {
    const { Summary } = await ask<{ Summary: Record<string, Record<string, number>> }>(agent, `/v1/job/${id}/summary`);
    if ((Summary['main']?.[status] ?? 0) >= count) return;
    await pause(CHECK_MS);
    throw new Error(`${id}: not all tasks are ${status.toLowerCase()}`);
  });

/** Registers batch jobs one after the other, and waits until the servers know that all their tasks have ended. */
export async function runBatch(
  agent: ComparedAgent,
  name: string,
  jobs: number,
  count: number,
  more: object = {},
): Promise<Batch> {
  const ids = Array.from({ length: jobs }, (_, i) => `${name}-${i}`);
  const cpuMs = agent.cpuMs();
  const begunMs = Date.now();
  for (const id of ids) await register(agent, { id, type: 'batch', count, command: '/bin/true', more });
  const registeredMs = Date.now() - begunMs;
  for (const id of ids) await reached(agent, id, 'Complete', count);
  const all = await ask<readonly { JobID: string; ModifyTime: number }[]>(agent, '/v1/allocations');
  const ends = all.filter(({ JobID }) => ids.includes(JobID)).map(({ ModifyTime }) => ModifyTime / 1e6);
  await pause(CALM_MS);
  return {
    registeredPerSecond: (1_000 * jobs) / registeredMs,
    finishedPerSecond: (1_000 * jobs * count) / (Math.max(...ends) - begunMs),
    cpuMsPerTask: (agent.cpuMs() - cpuMs) / (jobs * count),
  };
}
