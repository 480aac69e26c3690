import type { FleetRegion } from './fleet-region.js';

interface FleetJobOptions {
  readonly count?: number;
  readonly type?: 'service' | 'batch' | 'system';
  /** Number of allocations that an update replaces at once; default: no deployment. */
  readonly maxParallel?: number;
  /** Another value replaces the allocations. */
  readonly version?: number;
  /** Default: all. */
  readonly datacenter?: string;
}

/** The request that registers a job of one small task. */
export const fleetJob = (
  id: string,
  { count = 1, type = 'service', maxParallel = 0, version = 0, datacenter = '*' }: FleetJobOptions = {},
): { readonly Job: object } => ({
  Job: {
    ID: id,
    Type: type,
    Datacenters: [datacenter],
    TaskGroups: [
      {
        Name: 'group',
        Count: count,
        ...(type === 'service' && { Update: { MaxParallel: maxParallel }, Migrate: { MaxParallel: 100 } }),
        Tasks: [
          {
            Name: 'task',
            Driver: 'raw_exec',
            Config: { command: '/bin/true' },
            Env: { VERSION: `${version}` },
            Resources: { CPU: 100, MemoryMB: 128 },
          },
        ],
      },
    ],
  },
});

/**
 * Registers service jobs and waits until the servers have stored all their allocations as running.
 * @param options.backlog - allocations that may be registered but not yet running
 */
export async function placeJobs(
  region: FleetRegion,
  prefix: string,
  { jobs, count, backlog }: { readonly jobs: number; readonly count: number; readonly backlog: number },
): Promise<void> {
  const { fleet } = region;
  const before = (await fleet.status()).running;
  let placed = 0;
  for (let job = 0; job < jobs; job += 1) {
    const needed = (job + 1) * count - backlog;
    if (placed < needed) placed = (await fleet.until(({ running }) => running - before >= needed, 20)).running - before;
    await region.request('/v1/jobs', fleetJob(`${prefix}-${job}`, { count }));
  }
  await fleet.until(({ running }) => running - before >= jobs * count, 20);
}
