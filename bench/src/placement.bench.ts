// Measures placement by a whole server. Jobs are registered over the API, while other requests measure the response time. Schedulers
// run on the event loop in one run and in threads in the other.
import type { Evaluation } from '@steppe/domain';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine, saveState } from '@steppe/state';
import { ALLOCATIONS as ALLOCATION_TABLE, NODES as NODE_TABLE } from '@steppe/state/internal';
import { createTempDirectory, removeDirectory } from '@steppe/testing';
import { createWriteStream, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allocation, ALLOCATIONS, node, NODES } from './large-region.js';
import { createSteppeCluster } from './products.js';
import { responseTimesDuring, type ResponseTimes } from './response-times.js';
import { budgetCell, table } from './statistics.js';

const JOBS = 60;
const COUNT = 100;
const P99_BUDGET_MS = 20;
/** Jobs that are placed before the measurement, to start the thread and compile the code. */
const WARM_JOBS = 5;
const REST_MS = 2_000;

/** Writes the state of the large region to a snapshot that a server can restore. */
async function snapshotFile(directory: string): Promise<string> {
  const store = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock: new SystemClock(), logger: silentLogger, metrics: noMetrics },
  );
  await store.start();
  await store.transact((tx) => {
    for (let i = 0; i < NODES; i += 1) tx.put(NODE_TABLE, node(i));
    for (let i = 0; i < ALLOCATIONS; i += 1) tx.put(ALLOCATION_TABLE, allocation(i));
  });
  const file = join(directory, 'region.snap');
  await saveState(store, createWriteStream(file));
  await store.stop();
  return file;
}

interface Measured {
  readonly perSecond: number;
  readonly atRest: ResponseTimes;
  readonly meanwhile: ResponseTimes;
}

async function measure(snapshot: Buffer, inThreads: boolean): Promise<Measured> {
  const cluster = createSteppeCluster();
  const config = `
     log_level = "WARN"
     server { enabled = true bootstrap_expect = 1 num_schedulers = 1 scheduler_threads = ${inThreads} }`;
  const server = cluster.add({ config });
  try {
    await cluster.start();
    const ask = async (path: string, options: { readonly method?: string; readonly body?: string | Buffer } = {}) => {
      // Compression is not part of the measurement.
      const headers = { 'accept-encoding': 'identity' };
      const reply = await fetch(server.url + path, { ...options, headers });
      const text = await reply.text();
      if (reply.status !== 200) throw new Error(`${path}: ${reply.status} ${text}`);
      return text;
    };
    await ask('/v1/operator/snapshot', { method: 'PUT', body: snapshot });
    const jobs = (name: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${name}-${i}`);
    await placed(ask, jobs('warm', WARM_JOBS), COUNT);
    const health = () => ask('/v1/agent/health');
    const atRest = await responseTimesDuring(health, () => new Promise((resolve) => setTimeout(resolve, REST_MS)));
    const begun = performance.now();
    const meanwhile = await responseTimesDuring(health, () => placed(ask, jobs('job', JOBS), COUNT));
    const seconds = (performance.now() - begun) / 1_000;
    return { perSecond: (JOBS * COUNT) / seconds, atRest, meanwhile };
  } finally {
    await cluster.stop();
    removeDirectory(cluster.directory);
  }
}

type Ask = (path: string, options?: { readonly method?: string; readonly body?: string | Buffer }) => Promise<string>;

/** Registers jobs, and waits until all their allocations have been placed. */
async function placed(ask: Ask, ids: readonly string[], count: number): Promise<void> {
  const task = { Name: 'main', Driver: 'raw_exec', Config: { command: 'true' }, Resources: { CPU: 100, MemoryMB: 64 } };
  const evalIds = await Promise.all(
    ids.map(async (id) => {
      const job = { ID: id, TaskGroups: [{ Name: 'front', Count: count, Tasks: [task] }] };
      const reply = await ask('/v1/jobs', { method: 'PUT', body: JSON.stringify({ Job: job }) });
      return (JSON.parse(reply) as { readonly EvalID: string }).EvalID;
    }),
  );
  for (const id of evalIds) {
    for (let index = 1; ; ) {
      const text = await ask(`/v1/evaluation/${id}?index=${index}&wait=10s`);
      const read = JSON.parse(text) as {
        Status: Evaluation['status'];
        ModifyIndex: number;
        QueuedAllocations?: object;
      };
      if (read.Status === 'pending') {
        index = read.ModifyIndex;
        continue;
      }
      const queued = Object.values(read.QueuedAllocations ?? {}).some((left) => left !== 0);
      if (read.Status !== 'complete' || queued) throw new Error(`some allocations could not be placed: ${text}`);
      break;
    }
  }
}

export async function run(): Promise<string> {
  const directory = createTempDirectory();
  try {
    const snapshot = readFileSync(await snapshotFile(directory));
    const onLoop = await measure(snapshot, false);
    const inThread = await measure(snapshot, true);
    const text = ({ p50Ms, p99Ms, slowestMs }: ResponseTimes): string[] =>
      [p50Ms, p99Ms, slowestMs].map((ms) => `${ms.toFixed(1)} ms`);
    const row = (name: string, { perSecond, meanwhile }: Measured, budget: string): string[] => [
      name,
      perSecond.toFixed(0),
      (perSecond / onLoop.perSecond).toFixed(2),
      ...text(meanwhile),
      budget,
    ];
    return table(
      [
        `${NODES} nodes, ${ALLOCATIONS} allocations; one scheduler`,
        'placed per second',
        'ratio',
        'health response: p50',
        'p99',
        'slowest',
        'budget',
      ],
      [
        ['idle server', '', '', ...text(onLoop.atRest), ''],
        row('scheduler on the event loop', onLoop, ''),
        row(
          'scheduler in a thread',
          inThread,
          budgetCell(`p99 < ${P99_BUDGET_MS} ms`, inThread.meanwhile.p99Ms < P99_BUDGET_MS),
        ),
      ],
    );
  } finally {
    removeDirectory(directory);
  }
}
