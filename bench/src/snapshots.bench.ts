// Measures how long a server with much state takes to save and restore it, to start with it, and to delete it, and how fast the
// server responds meanwhile.
import {
  canonicalJob,
  JOB_WIRE,
  newEvaluation,
  type Allocation,
  type Evaluation,
  type Job,
  type Node,
} from '@steppe/domain';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import {
  BUILT_IN_TABLES,
  EngineStateStore,
  EVALUATIONS,
  JOB_VERSIONS,
  JOBS,
  MemoryEngine,
  saveState,
} from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import type { BuiltAgent } from '@steppe/test/kit';
import { removeDirectory } from '@steppe/testing';
import { createWriteStream, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allocation, node } from './large-region.js';
import { cpuTicks } from './process-tree.js';
import { createSteppeCluster } from './products.js';
import { responseTimesDuring, type ResponseTimes } from './response-times.js';
import { budgetCell, table } from './statistics.js';

/** Rows of each kind. */
const ROWS = 10_000;
const ROUNDS = 3;
const SLOWEST_BUDGET_MS = 50;
const REST_MS = 3_000;

/** Everything has ended, so that the server has nothing else to do, and garbage collection deletes it all. */
const endedNode = (id: number): Node => ({
  ...node(id),
  status: 'down',
  statusUpdatedAt: Math.floor(Date.now() / 1_000),
});

const JOB = canonicalJob(
  JOB_WIRE.decode(
    {
      Name: 'web',
      Type: 'service',
      TaskGroups: [
        {
          Name: 'front',
          Count: 3,
          Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
          Services: [{ Name: 'web', PortLabel: 'http', Provider: 'nomad', Tags: ['public'] }],
          Tasks: [
            {
              Name: 'main',
              Driver: 'raw_exec',
              Config: { command: '/usr/bin/web', args: ['-listen', ':8080'] },
              Env: { MODE: 'production', REGION: 'global' },
              Resources: { CPU: 500, MemoryMB: 256 },
            },
          ],
        },
      ],
    },
    'Job',
  ),
  { priority: 50, region: 'global' },
);

const endedJob = (id: number): Job => ({
  ...JOB,
  id: `web-${id}`,
  name: `web-${id}`,
  namespace: 'default',
  stop: true,
  submitTimeMs: Date.now(),
});

const endedEvaluation = (id: number): Evaluation => {
  const job = { ...JOB, namespace: 'default', id: `web-${id}` };
  return newEvaluation(job, { id: `eval-${id}`, triggeredBy: 'job-register', status: 'complete', nowMs: Date.now() });
};

const endedAllocation = (id: number): Allocation => ({
  ...allocation(id),
  evalId: `eval-${id}`,
  jobId: `web-${id}`,
  desiredStatus: 'stop',
  clientStatus: 'complete',
  modifyTimeMs: Date.now(),
});

/** Creates a snapshot with so many rows of each kind. */
async function largeSnapshot(directory: string): Promise<Buffer> {
  const store = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock: new SystemClock(), logger: silentLogger, metrics: noMetrics },
  );
  await store.start();
  await store.transact((tx) => {
    for (let id = 0; id < ROWS; id += 1) {
      tx.put(NODES, endedNode(id));
      tx.put(JOBS, { namespace: 'default', id: `web-${id}`, version: 0, status: 'dead' });
      tx.put(JOB_VERSIONS, endedJob(id));
      tx.put(EVALUATIONS, endedEvaluation(id));
      tx.put(ALLOCATIONS, endedAllocation(id));
    }
  });
  const file = join(directory, 'region.snap');
  await saveState(store, createWriteStream(file));
  await store.stop();
  return readFileSync(file);
}

const CONFIG = `
  log_level = "WARN"
  server { enabled = true bootstrap_expect = 1 }
  limits { http_max_conns_per_client = 0 }`;

async function ask({ url }: BuiltAgent, path: string, method = 'GET', body?: Buffer): Promise<Buffer> {
  const reply = await fetch(`${url}${path}`, { method, ...(body !== undefined && { body }) });
  const bytes = Buffer.from(await reply.arrayBuffer());
  if (reply.status !== 200) throw new Error(`${path}: ${reply.status} ${bytes.toString()}`);
  return bytes;
}

const cpuSecondsOf = ({ pid }: BuiltAgent): number => cpuTicks(pid) / 100;

interface Measured extends ResponseTimes {
  readonly seconds: number;
  /** Includes the CPU time of the health requests. */
  readonly cpuSeconds: number;
}

async function during(server: BuiltAgent, work: () => Promise<unknown>): Promise<Measured> {
  const begun = performance.now();
  const cpuBefore = cpuSecondsOf(server);
  let seconds = 0;
  const times = await responseTimesDuring(
    () => ask(server, '/v1/agent/health'),
    async () => {
      await work();
      seconds = (performance.now() - begun) / 1_000;
    },
  );
  return { ...times, seconds, cpuSeconds: cpuSecondsOf(server) - cpuBefore };
}

const rest = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

async function deleteEverything(server: BuiltAgent): Promise<void> {
  await ask(server, '/v1/system/gc', 'PUT');
  while ((await ask(server, '/v1/nodes?per_page=1')).toString() !== '[]') await rest(100);
}

/** The round with the median duration. */
function middle(rounds: readonly Measured[]): Measured {
  const sorted = rounds.toSorted((a, b) => a.seconds - b.seconds);
  return sorted[Math.floor(sorted.length / 2)] as Measured;
}

export async function run(): Promise<string> {
  const cluster = createSteppeCluster();
  const { directory } = cluster;
  const server = cluster.add({ config: CONFIG });
  try {
    await server.start();
    const snapshot = await largeSnapshot(directory);
    const idle = await during(server, () => rest(REST_MS));
    const restored: Measured[] = [];
    const saved: Measured[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      restored.push(await during(server, () => ask(server, '/v1/operator/snapshot', 'PUT', snapshot)));
      saved.push(await during(server, () => ask(server, '/v1/operator/snapshot')));
    }
    await server.stop('SIGTERM');
    const begun = performance.now();
    await server.start();
    const startTimes = [
      `${((performance.now() - begun) / 1_000).toFixed(2)} s`,
      `${cpuSecondsOf(server).toFixed(2)} s`,
    ];
    // The first requests to a new process take longer.
    await during(server, () => rest(REST_MS));
    const collected = await during(server, () => deleteEverything(server));
    const row = (name: string, { seconds, cpuSeconds, p50Ms, p99Ms, slowestMs }: Measured): string[] => [
      name,
      `${seconds.toFixed(2)} s`,
      `${cpuSeconds.toFixed(2)} s`,
      ...[p50Ms, p99Ms, slowestMs].map((ms) => `${ms.toFixed(1)} ms`),
      name === 'idle server' ? '' : budgetCell(`slowest < ${SLOWEST_BUDGET_MS} ms`, slowestMs < SLOWEST_BUDGET_MS),
    ];
    return table(
      [
        `${ROWS} jobs, evaluations, allocations and nodes`,
        'duration',
        'CPU time',
        'health response: p50',
        'p99',
        'slowest',
        'budget',
      ],
      [
        row('idle server', idle),
        row('restoring a snapshot', middle(restored)),
        row('saving a snapshot', middle(saved)),
        ['starting with this state', ...startTimes, '', '', '', ''],
        row('deleting everything by garbage collection', collected),
      ],
    );
  } finally {
    await cluster.stop();
    removeDirectory(directory);
  }
}
