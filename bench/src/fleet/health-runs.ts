import { steppePath } from '@steppe/test/kit';
import { eventually } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { cpuUs, endedChildrenCpuUs, mainThreadCpuUs } from '../cpu-time.js';
import { median } from '../statistics.js';
import { ApiWatchers } from './api-watchers.js';
import { fleetJob, placeJobs } from './fleet-jobs.js';
import type { FleetRegion } from './fleet-region.js';
import { withRegion } from './fleet-runs.js';

export interface HealthRegionSize {
  readonly nodes: number;
  /** Service jobs. */
  readonly jobs: number;
}

/** Milliseconds of CPU time, by the name of the measurement. */
type Costs = ReadonlyMap<string, number>;

export interface HealthCosts {
  readonly requests: Costs;
  readonly changes: Costs;
  readonly commands: Costs;
  readonly registrations: Costs;
}

export const JOB_SIZE = 5;
export const JOBS_PER_BLOCKED = 50;
export const QUERIES = 4;
/** Longer than the pace at which blocking queries for health look again, so that changes are not merged. */
export const WINDOW_MS = 350;
export const WINDOWS = 8;
export const JOINING = 100;
const ROOT_KEY_MS = 60_000;
const BACKLOG = 200;
const BATCHES = 5;
const BATCH_REQUESTS = 10;
const COMMAND_RUNS = 3;
const PROBE_INTERVAL_MS = 10;
const SERVICE_JOB = 'service-0';
const SYSTEM_JOB = 'system';
const ATTENTION = 'status=failing,blocked';

export const measureHealth = (size: HealthRegionSize): Promise<HealthCosts> =>
  withRegion({}, async (region) => {
    const registrations = await joinNodes(region, size.nodes);
    await addJobs(region, size);
    const requests = await requestCosts(region);
    await checkAnswers(region, size);
    return { registrations, requests, changes: await changeCosts(region), commands: await commandCosts(region) };
  });

async function joinNodes(region: FleetRegion, nodes: number): Promise<Costs> {
  const { fleet, first } = region;
  // Signing needs the root key, which a new region creates after its start.
  const mint = (): Promise<{ JWT: string }> =>
    region.request('/v1/acl/identity/client-introduction-token', { TTL: '30m' });
  await eventually(ROOT_KEY_MS, mint);
  const { JWT } = await mint();
  const perNodeMs = async (total: number, token?: string): Promise<number> => {
    const beforeUs = cpuUs(first.pid);
    await fleet.growTo(total, token);
    return (cpuUs(first.pid) - beforeUs) / 1_000 / JOINING;
  };
  await fleet.growTo(nodes - 2 * JOINING, JWT);
  const withToken = await perNodeMs(nodes - JOINING, JWT);
  if (first.program.output.includes('without introduction token'))
    throw new Error('the nodes have not sent their token');
  return new Map([
    ['without an introduction token (baseline)', await perNodeMs(nodes)],
    ['with an introduction token', withToken],
  ]);
}

async function addJobs(region: FleetRegion, { nodes, jobs }: HealthRegionSize): Promise<void> {
  // First, because the service jobs fill some nodes.
  await region.request('/v1/jobs', fleetJob(SYSTEM_JOB, { type: 'system' }));
  await region.fleet.until(({ running }) => running >= nodes);
  for (let job = 0; job < jobs / JOBS_PER_BLOCKED; job += 1) {
    await region.request('/v1/jobs', fleetJob(`blocked-${job}`, { datacenter: 'none' }));
  }
  await placeJobs(region, 'service', { jobs, count: JOB_SIZE, backlog: BACKLOG });
}

async function checkAnswers(region: FleetRegion, { jobs }: HealthRegionSize): Promise<void> {
  const { length } = await region.request<readonly unknown[]>(`/v1/jobs/health?${ATTENTION}`);
  if (length !== jobs / JOBS_PER_BLOCKED) throw new Error(`${length} of ${jobs} jobs are failing or blocked`);
}

async function requestCosts(region: FleetRegion): Promise<Costs> {
  const costs = new Map<string, number>();
  const repeatedMs = async (path: string): Promise<number> => {
    const batchMs = await measureMedian(BATCHES, () =>
      eventLoopMs(region, async () => {
        for (let request = 0; request < BATCH_REQUESTS; request += 1) await region.request(path);
      }),
    );
    return batchMs / BATCH_REQUESTS;
  };
  for (const path of ['/v1/jobs', '/v1/jobs/health']) {
    const { cpuMs, longestWaitMs } = await firstAnswer(region, path);
    costs.set(`\`${path}\`, first answer`, cpuMs);
    costs.set(`\`${path}\`, longest wait of another request meanwhile`, longestWaitMs);
    costs.set(`\`${path}\`, repeated`, await repeatedMs(path));
  }
  for (const path of [`/v1/jobs/health?${ATTENTION}`, '/v1/jobs?per_page=25', '/v1/jobs/health?per_page=25']) {
    costs.set(`\`${path}\`, first answer`, await eventLoopMs(region, () => region.request(path)));
    costs.set(`\`${path}\`, repeated`, await repeatedMs(path));
  }
  for (const route of ['summary', 'health']) {
    costs.set(
      `\`/v1/job/:id/${route}\` of the system job, repeated`,
      await repeatedMs(`/v1/job/${SYSTEM_JOB}/${route}`),
    );
  }
  return costs;
}

/** A probe's wait is the CPU time that the event loop uses until it is answered, which other processes do not lengthen. */
async function firstAnswer(region: FleetRegion, path: string): Promise<{ cpuMs: number; longestWaitMs: number }> {
  const answer = eventLoopMs(region, () => region.request(path));
  let longestWaitMs = 0;
  for (;;) {
    longestWaitMs = Math.max(longestWaitMs, await eventLoopMs(region, () => region.request('/v1/agent/health')));
    const cpuMs = await Promise.race([answer, pause(PROBE_INTERVAL_MS, undefined)]);
    if (cpuMs !== undefined) return { cpuMs, longestWaitMs };
  }
}

async function changeCosts(region: FleetRegion): Promise<Costs> {
  const costs = new Map([['no change and no queries', await windowMs(region, async () => undefined)]]);
  const cases: readonly (readonly [job: string, path?: string])[] = [
    [SERVICE_JOB],
    [SERVICE_JOB, '/v1/jobs'],
    [SERVICE_JOB, '/v1/jobs/health'],
    [SERVICE_JOB, `/v1/jobs/health?${ATTENTION}`],
    [SYSTEM_JOB, '/v1/job/:id/summary'],
    [SYSTEM_JOB, '/v1/job/:id/health'],
    [SYSTEM_JOB, '/v1/jobs/health'],
  ];
  for (const [job, path] of cases) {
    const watchers = new ApiWatchers(region);
    if (path !== undefined) for (let query = 0; query < QUERIES; query += 1) watchers.block(path.replace(':id', job));
    const name = `${job === SYSTEM_JOB ? 'system' : 'service'} job, ${path === undefined ? 'no queries' : `\`${path}\``}`;
    costs.set(name, await windowMs(region, () => region.fleet.toggle(job)).finally(() => watchers.stop()));
    if (watchers.failures > 0) throw new Error(`blocking queries have failed: ${path}`);
  }
  return costs;
}

const windowMs = (region: FleetRegion, change: () => Promise<void>): Promise<number> =>
  measureMedian(WINDOWS, () => eventLoopMs(region, () => Promise.all([change(), pause(WINDOW_MS)])));

async function commandCosts(region: FleetRegion): Promise<Costs> {
  const costs = new Map<string, number>();
  const commands = [
    { name: 'node status', flags: [], expected: 'node-1' },
    { name: 'doctor', flags: [`-config=${region.first.configFile}`], expected: 'jobs.blocked' },
  ];
  const env = { NOMAD_ADDR: region.first.url, NOMAD_TOKEN: region.managementToken, HOME: region.cluster.directory };
  for (const { name, flags, expected } of commands) {
    const runCommand = async (): Promise<void> => {
      const child = spawn(process.execPath, [steppePath, ...name.split(' '), ...flags], {
        env,
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
      if (!output.includes(expected)) throw new Error(`unexpected output of ${name}: ${output}`);
    };
    const beforeUs = endedChildrenCpuUs();
    const serverMs = await measureMedian(COMMAND_RUNS, () => eventLoopMs(region, runCommand));
    costs.set(`\`steppe ${name}\`, the command`, (endedChildrenCpuUs() - beforeUs) / 1_000 / COMMAND_RUNS);
    costs.set(`\`steppe ${name}\`, the server`, serverMs);
  }
  return costs;
}

async function eventLoopMs({ first }: FleetRegion, work: () => Promise<unknown>): Promise<number> {
  const beforeUs = mainThreadCpuUs(first.pid);
  await work();
  return (mainThreadCpuUs(first.pid) - beforeUs) / 1_000;
}

async function measureMedian(runs: number, measure: () => Promise<number>): Promise<number> {
  const values: number[] = [];
  while (values.length < runs) values.push(await measure());
  return median(values);
}
