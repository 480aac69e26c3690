import { CLIENT_KEY, type BuiltAgent } from '@steppe/test/kit';
import { eventually, removeDirectory } from '@steppe/testing';
import { freemem, totalmem } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { JobRegistrar, jobOf, PARENT, SMALL_JOB } from '../job-registrar.js';
import { residentBytes } from '../process-tree.js';
import { createComparedCluster, type Product } from '../products.js';
import { agreedLeader, startServers } from '../server-regions.js';
import { Fleet } from './fleet.js';
import { startFlood, type FloodSettings, type FloodTally } from './flood.js';
import { NomadFleet } from './nomad-fleet.js';
import { Operator, type Probes } from './operator.js';

export const LOADS = ['registrations', 'lists', 'filters', 'dispatches'] as const;
export type Load = (typeof LOADS)[number];

export interface OverloadSize {
  readonly nodes: number;
  readonly seconds: number;
  /** Registrations or dispatches each second. */
  readonly rate: number;
  /** For lists. */
  readonly connections: number;
}

export interface Contender {
  readonly product: Product;
  /** `main.mjs` of another build of Steppe. */
  readonly main?: string;
}

export interface Overload {
  readonly tally: FloodTally;
  readonly probes: Probes;
  readonly leadershipLosses: number;
  readonly expiredNodes: number;
  readonly largestAgentBytes: number;
  /** Infinite if the region did not recover. */
  readonly recoveryMs: number;
  /** Time from the start of the load until the servers were killed for their memory, if they were. */
  readonly killedAfterMs: number | undefined;
}

export const ALLOCATIONS_PER_NODE = 5;
/** For the three agents together. */
export const MAX_MEMORY_BYTES = Math.min(7.5 * 2 ** 30, totalmem() / 2);
const MIN_FREE_BYTES = 2 ** 30;
const MEMORY_CHECK_MS = 200;
const JOB_SIZE = 100;
/** More jobs at once would compete for the same nodes. */
const JOBS_AT_ONCE = 5;
/** All nodes have one address. The limit for HTTP stays. */
const LIMITS = 'limits { rpc_max_conns_per_client = 0 }';

/** Puts a new region under one load. */
export async function measureOverload({ product, main }: Contender, load: Load, size: OverloadSize): Promise<Overload> {
  const cluster = createComparedCluster(product, { hasAcl: true, config: LIMITS, main });
  try {
    const servers = await startServers(cluster, 3);
    const hosts = servers.map(({ host }) => host);
    const seeds = hosts.map((host) => `${host}:4647`);
    const fleet = product === 'Nomad' ? new NomadFleet(hosts) : new Fleet({ seeds, clientKey: CLIENT_KEY });
    cluster.onStop(() => fleet.stop());
    const token = await fillRegion(servers, fleet, size.nodes);
    const urls = servers.map(({ url }) => url);
    return await observe(servers, { urls, token, seconds: size.seconds, ...describeLoad(load, size) });
  } finally {
    await cluster.stop();
    removeDirectory(cluster.directory);
  }
}

function describeLoad(load: Load, { rate, connections }: OverloadSize): Pick<FloodSettings, 'path' | 'body' | 'pace'> {
  if (load === 'lists') return { path: '/v1/allocations', pace: { connections } };
  // Each list differs, so that no two share their encoding.
  if (load === 'filters') return { path: '/v1/allocations?filter=ID!=%22{n}%22', pace: { connections } };
  if (load === 'dispatches') return { path: `/v1/job/${PARENT}/dispatch`, body: '{}', pace: { rate } };
  return { path: '/v1/jobs', body: JSON.stringify({ Job: jobOf('flood-{n}', SMALL_JOB) }), pace: { rate } };
}

/** @returns a token that may read and write jobs */
async function fillRegion(servers: readonly BuiltAgent[], fleet: Fleet | NomadFleet, nodes: number): Promise<string> {
  const [first] = servers as [BuiltAgent];
  const allocations = nodes * ALLOCATIONS_PER_NODE;
  const registrar = new JobRegistrar(servers);
  try {
    await registrar.createToken();
    await first.put('/v1/operator/scheduler/configuration', { SchedulerAlgorithm: 'spread' });
    await fleet.growTo(nodes);
    for (let placed = 0; placed < allocations; placed += JOB_SIZE) {
      registrar.shape = { ...SMALL_JOB, type: 'service', count: Math.min(JOB_SIZE, allocations - placed) };
      await registrar.register();
      if (registrar.registered % JOBS_AT_ONCE === 0) await registrar.evaluated();
    }
    await eventually(async () => {
      const { length } = await first.json<readonly unknown[]>('/v1/allocations?task_states=false');
      if (length < allocations) throw new Error(`${length} of ${allocations} allocations are placed`);
    });
    if (fleet instanceof Fleet) await fleet.until(({ running }) => running >= allocations);
    registrar.shape = SMALL_JOB;
    await registrar.useDispatches();
    return registrar.token;
  } finally {
    registrar.close();
  }
}

async function observe(servers: readonly BuiltAgent[], settings: FloodSettings): Promise<Overload> {
  const operator = new Operator(servers, await agreedLeader(servers));
  const losses = countLines(servers, 'cluster leadership lost');
  const expiries = countLines(servers, 'node TTL expired');
  const flood = await startFlood(settings);
  const begunMs = performance.now();
  const killed = new AbortController();
  let largestAgentBytes = 0;
  let killedAfterMs: number | undefined;
  const guard = setInterval(() => {
    const sizes = servers.map(({ pid }) => residentBytes(pid));
    largestAgentBytes = Math.max(largestAgentBytes, ...sizes);
    if (sizes.reduce((sum, each) => sum + each) < MAX_MEMORY_BYTES && freemem() > MIN_FREE_BYTES) return;
    clearInterval(guard);
    killedAfterMs = performance.now() - begunMs;
    killed.abort();
    flood.cut();
    // The load reports first, so that it does not count the broken connections.
    const kill = (): void => servers.forEach(({ program }) => program.kill('SIGKILL'));
    flood.tally.then(kill, kill);
    setTimeout(kill, MEMORY_CHECK_MS);
  }, MEMORY_CHECK_MS);
  try {
    const [tally, probes, recoveryMs] = await Promise.all([
      flood.tally,
      operator.probe(settings.seconds, killed.signal),
      pause(settings.seconds * 1_000, undefined, { signal: killed.signal }).then(
        () => operator.awaitNormal(killed.signal),
        () => Number.POSITIVE_INFINITY,
      ),
    ]);
    const counts = { leadershipLosses: losses(), expiredNodes: expiries() };
    return { tally, probes, recoveryMs, largestAgentBytes, killedAfterMs, ...counts };
  } finally {
    clearInterval(guard);
  }
}

/** @returns a function that counts the lines with this text that the servers have logged since. Both products use the same words. */
function countLines(servers: readonly BuiltAgent[], text: string): () => number {
  const count = (): number => servers.reduce((sum, { program }) => sum + program.output.split(text).length - 1, 0);
  const before = count();
  return () => count() - before;
}
