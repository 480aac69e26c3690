import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { cpuMsOf } from '../process-tree.js';
import { ApiWatchers } from './api-watchers.js';
import { placeJobs } from './fleet-jobs.js';
import { FleetRegion, type FleetRegionOptions } from './fleet-region.js';

export interface RegionSize {
  readonly nodes: number;
  readonly allocations: number;
}

export interface RegionCosts {
  /** CPU time of the server, milliseconds. */
  readonly connectMs: number;
  readonly idleMsPerSecond: number;
  readonly fillMs: number;
  /** For one job, without what the idle server would have used meanwhile. */
  readonly smallJobMs: number;
  readonly fillSeconds: number;
  /** Resident memory, megabytes. */
  readonly emptyMb: number;
  readonly connectedMb: number;
  readonly filledMb: number;
  readonly peakMb: number;
  /** Growth of the live heap. */
  readonly allocationKb: number;
}

export interface WatchedFill {
  /** All response times, in ascending order. */
  readonly healthMs: readonly number[];
  readonly fillSeconds: number;
  /** Mostly calls that timed out. */
  readonly nodeWarnings: number;
  readonly expiredNodes: number;
  readonly failedWatchers: number;
  readonly streamedBytes: number;
}

export interface ReplicatedFill {
  /** CPU time of the busiest server with its etcd member, milliseconds. */
  readonly busiestMs: number;
  readonly nodesByServer: readonly number[];
}

export interface IdleCosts {
  readonly msPerSecond: number;
  readonly rssMb: number;
  /** Nodes whose usage the server knows. */
  readonly reporting: number;
}

export const JOB_SIZE = 100;
export const STREAMS = 100;
export const QUERIES = 1_000;
/** Allocations that may be registered but not yet running, which keeps the server busy. */
const BACKLOG = 2_000;
const SMALL_JOBS = { warmUp: 300, measured: 500, atOnce: 10 };
/** Counted from the end of the fill, so it includes the warm-up. */
const RSS_AFTER_SECONDS = 20;
const MIN_IDLE_SECONDS = 10;
const SETTLE_SECONDS = 10;
/** In this time, each of 5,000 nodes reports once. */
const USAGE_SECONDS = 60;
/** A process with 5,000 nodes pauses for seconds to collect garbage, and all of them then call at once, as real nodes do not. */
const NODES_PER_SIMULATOR = 1_000;
const HEALTH_INTERVAL_MS = 50;

/** Connects the nodes, places the allocations, and then jobs of one allocation. */
export const measureCosts = (
  { nodes, allocations }: RegionSize,
  options: FleetRegionOptions = {},
): Promise<RegionCosts> =>
  withRegion(options, async (region) => {
    region.fleet.lowerPriority();
    const { pid } = region.first;
    const emptyMb = memoryMb(pid, 'VmRSS');
    const connect = await spent(pid, () => region.fleet.growTo(nodes));
    const connectedMb = memoryMb(pid, 'VmRSS');
    const connectedHeapMb = await region.probe.readLiveHeapMb(pid);
    const filling = await spent(pid, () => fill(region, allocations));
    const placeSmall = (name: string, jobs: number): Promise<void> =>
      placeJobs(region, name, { jobs, count: 1, backlog: SMALL_JOBS.atOnce });
    const settled = pause(RSS_AFTER_SECONDS * 1_000);
    await placeSmall('warm-up', SMALL_JOBS.warmUp);
    const idle = await spent(pid, () => Promise.all([settled, pause(MIN_IDLE_SECONDS * 1_000)]));
    const filledMb = memoryMb(pid, 'VmRSS');
    const small = await spent(pid, () => placeSmall('small', SMALL_JOBS.measured));
    const idleMsPerSecond = idle.cpuMs / idle.seconds;
    return {
      connectMs: connect.cpuMs,
      idleMsPerSecond,
      fillMs: filling.cpuMs,
      fillSeconds: filling.seconds,
      smallJobMs: (small.cpuMs - idleMsPerSecond * small.seconds) / SMALL_JOBS.measured,
      emptyMb,
      connectedMb,
      filledMb,
      peakMb: memoryMb(pid, 'VmHWM'),
      allocationKb:
        (1_000 * ((await region.probe.readLiveHeapMb(pid)) - connectedHeapMb)) /
        (allocations + SMALL_JOBS.warmUp + SMALL_JOBS.measured),
    };
  });

/** Places the allocations while streams follow all events, and queries the allocations of jobs and of nodes. */
export const measureWatchedFill = ({ nodes, allocations }: RegionSize): Promise<WatchedFill> =>
  withRegion({ simulators: Math.ceil(nodes / NODES_PER_SIMULATOR) }, async (region) => {
    await region.fleet.growTo(nodes);
    const ids = (await region.request<readonly { ID: string }[]>('/v1/nodes')).map(({ ID }) => ID);
    const watchers = new ApiWatchers(region);
    for (let stream = 0; stream < STREAMS; stream += 1) watchers.stream();
    for (let query = 0; query < QUERIES / 2; query += 1) {
      watchers.block(`/v1/job/fill-${query % (allocations / JOB_SIZE)}/allocations`);
      watchers.block(`/v1/node/${ids[query % ids.length]}/allocations`);
    }
    try {
      const begunMs = performance.now();
      const healthMs = await probeHealthDuring(region, fill(region, allocations));
      const fillSeconds = (performance.now() - begunMs) / 1_000;
      const nodeWarnings = Object.values((await region.fleet.status()).warnings).reduce((sum, count) => sum + count, 0);
      const expiredNodes = region.first.program.output.match(/node TTL expired/g)?.length ?? 0;
      const { failures: failedWatchers, streamedBytes } = watchers;
      return { healthMs, fillSeconds, nodeWarnings, expiredNodes, failedWatchers, streamedBytes };
    } finally {
      watchers.stop();
    }
  });

/** Places the allocations in a region with three servers. */
export const measureReplicatedFill = ({ nodes, allocations }: RegionSize): Promise<ReplicatedFill> =>
  withRegion({ servers: 3 }, async (region) => {
    // The simulator keeps its priority, because three servers would leave it no time for heartbeats.
    await region.fleet.growTo(nodes);
    const before = region.servers.map(({ pid }) => cpuMsOf(pid));
    await fill(region, allocations);
    const used = region.servers.map(({ pid }, at) => cpuMsOf(pid) - (before[at] ?? 0));
    return { busiestMs: Math.max(...used), nodesByServer: (await region.fleet.status()).byServer };
  });

/** The server's costs while the region is idle, first without reports of usage and then with them. */
export const measureUsageReports = ({ nodes, allocations }: RegionSize): Promise<readonly [IdleCosts, IdleCosts]> =>
  withRegion({}, async (region) => {
    const { fleet, first } = region;
    const idle = async (): Promise<IdleCosts> => {
      const { cpuMs, seconds } = await spent(first.pid, () => pause(USAGE_SECONDS * 1_000));
      const rssMb = memoryMb(first.pid, 'VmRSS');
      const rows = await region.request<readonly { CPU: { Used: number | null } }[]>('/v1/nodes/usage');
      return { msPerSecond: cpuMs / seconds, rssMb, reporting: rows.filter(({ CPU }) => CPU.Used !== null).length };
    };
    await fleet.reportUsage(false);
    await fleet.growTo(nodes);
    await fill(region, allocations);
    await pause(SETTLE_SECONDS * 1_000);
    const without = await idle();
    await fleet.reportUsage(true);
    return [without, await idle()];
  });

const fill = (region: FleetRegion, allocations: number): Promise<void> =>
  placeJobs(region, 'fill', { jobs: allocations / JOB_SIZE, count: JOB_SIZE, backlog: BACKLOG });

export async function withRegion<T>(
  options: FleetRegionOptions,
  work: (region: FleetRegion) => Promise<T>,
): Promise<T> {
  const region = await FleetRegion.start(options);
  try {
    return await work(region);
  } finally {
    await region.stop();
  }
}

async function spent(pid: number, work: () => Promise<unknown>): Promise<{ cpuMs: number; seconds: number }> {
  const [cpuMs, begunMs] = [cpuMsOf(pid), performance.now()];
  await work();
  return { cpuMs: cpuMsOf(pid) - cpuMs, seconds: (performance.now() - begunMs) / 1_000 };
}

/** The probe has a thread of its own, because the watchers keep this one busy. */
async function probeHealthDuring({ first }: FleetRegion, work: Promise<void>): Promise<readonly number[]> {
  const workerData = { url: `${first.url}/v1/agent/health`, intervalMs: HEALTH_INTERVAL_MS };
  const probe = new Worker(new URL('health-probe.main.js', import.meta.url), { workerData });
  const times: number[] = [];
  probe.on('message', (ms: number) => times.push(ms));
  try {
    await Promise.race([work, once(probe, 'exit')]);
    return times.toSorted((a, b) => a - b);
  } finally {
    await probe.terminate();
  }
}

function memoryMb(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const [, kib] = new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return (Number(kib) * 1_024) / 1e6;
}
