import type { BuiltAgent } from '@steppe/test/kit';
import type { JobRegistrar } from './job-registrar.js';
import { cpuMsOf } from './process-tree.js';
import { pause } from './server-regions.js';

export const WRITERS = 32;

export interface Burst {
  /** Until the last reply. */
  readonly acceptedPerSecond: number;
  /** Until every job is evaluated, and placed if it fits. */
  readonly finishedPerSecond: number;
  /** Of all processes of all servers. */
  readonly cpuMsPerJob: number;
  readonly commitsPerJob: number;
}

/** Registers jobs until the region has this many. @param allocations - how many it must have afterwards */
export async function measureBurst(registrar: JobRegistrar, jobs: number, allocations = 0): Promise<Burst> {
  const [first] = registrar.servers as [BuiltAgent];
  const count = async (path: string): Promise<number> => (await first.json<readonly unknown[]>(path)).length;
  const cpuMs = (): number => registrar.servers.reduce((sum, server) => sum + cpuMsOf(server.pid), 0);
  const added = jobs - registrar.registered;
  const [firstIndex, cpuMsBefore, begunMs] = [await registrar.readIndex(), cpuMs(), performance.now()];
  const perSecond = (): number => (1_000 * added) / (performance.now() - begunMs);
  await registrar.growTo(jobs, WRITERS);
  const acceptedPerSecond = perSecond();
  // An evaluation whose plans were all rejected is blocked for up to a minute.
  for (let tries = 0; tries < 200; tries += 1) {
    await registrar.evaluated();
    const rates = { acceptedPerSecond, finishedPerSecond: perSecond(), cpuMsPerJob: (cpuMs() - cpuMsBefore) / added };
    if ((await count('/v1/allocations?task_states=false')) === allocations)
      return { ...rates, commitsPerJob: ((await registrar.readIndex()) - firstIndex) / added };
    await pause(1_000);
  }
  throw new Error(`${jobs} jobs have not placed ${allocations} allocations`);
}
