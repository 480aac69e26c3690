// Measures what the diagnostics that are on by default cost an idle server, an idle worker and a request.
// Two processes of one program differ by more than the budgets. So all builds run at once, and each round starts new ones.
import { CLIENT_KEY, CLUSTER_KEY, type BuiltAgent, type Cluster } from '@steppe/test/kit';
import { execFileSync } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { prepareBaseline } from './baseline-build.js';
import { exactCpuUs } from './cpu-time.js';
import { memoryAlone } from './process-tree.js';
import { createComparedCluster } from './products.js';
import { budgetCell, estimate, median, table } from './statistics.js';

const ROUNDS = Number(process.env['STEPPE_BENCH_ROUNDS'] ?? 4);
/** V8 compacts the heap once after the start. */
const REST_MS = 70_000;
/** The median of these periods ignores a late compaction. */
const [IDLE_PERIODS, IDLE_MS] = [5, 10_000];
const [WARM_UP_MS, LOAD_MS] = [12_000, 10_000];
const CONNECTIONS = 16;
const REQUEST = 'GET /v1/agent/members HTTP/1.1\r\nHost: agent\r\n\r\n';

interface Subject {
  /** Default: this one. */
  readonly checkout?: string;
  readonly config?: string;
}

type Usage = Readonly<Record<'serverMs' | 'serverMib' | 'workerMs' | 'workerMib' | 'requestUs', number>>;

const ROWS: readonly { key: keyof Usage; name: string; unit: string; most: number }[] = [
  { key: 'serverMs', name: 'idle server: CPU time per second', unit: 'ms', most: 1 },
  { key: 'serverMib', name: 'idle server: memory', unit: 'MiB', most: 8 },
  { key: 'workerMs', name: 'idle worker: CPU time per second', unit: 'ms', most: 1 },
  { key: 'workerMib', name: 'idle worker: memory', unit: 'MiB', most: 8 },
  { key: 'requestUs', name: 'CPU time per request', unit: 'µs', most: 2 },
];

export async function run(): Promise<string> {
  if (process.platform !== 'linux') return 'Not measured: this benchmark needs Linux.';
  const { commit, checkout } = prepareBaseline();
  const subjects: readonly Subject[] = [{}, { checkout }, { config: 'profiling { stall_threshold = "0s" }' }];
  // Idle agents hardly disturb each other, so all rounds rest together.
  const rounds = Array.from({ length: ROUNDS }, () => subjects.map(createRegion));
  let usages: Usage[][];
  try {
    usages = await measure(rounds);
  } finally {
    await Promise.all(rounds.flat().map((cluster) => cluster.stop()));
  }
  const rows = ROWS.map(({ key, name, unit, most }) => {
    const values = usages.map((round) => round.map((usage) => usage[key]));
    const meanOf = (subject: number): string =>
      `${estimate(values.map((round) => round[subject] ?? Number.NaN)).mean.toFixed(1)} ${unit}`;
    const addedUnit = key === 'requestUs' ? '%' : unit;
    const added = values.map(([ours = 0, old = 0]) => (key === 'requestUs' ? 100 * (ours / old - 1) : ours - old));
    const { mean, margin } = estimate(added);
    const difference = `${mean.toFixed(1)} ± ${margin.toFixed(1)} ${addedUnit}`;
    return [name, meanOf(0), meanOf(1), difference, budgetCell(`≤ ${most} ${addedUnit}`, mean <= most), meanOf(2)];
  });
  return [
    table(['measurement', 'Steppe', 'baseline', 'added', 'budget', 'without the stall watch'], rows),
    `The baseline is ${commit}, so the difference includes every other change since then. Means of ${ROUNDS} processes each, with 95 % confidence intervals. Memory counts each mapped file in full. The servers of a round answer \`/v1/agent/members\` at the same time, on one core.`,
  ].join('\n\n');
}

function createRegion({ checkout, config = '' }: Subject): Cluster {
  const cluster = createComparedCluster('Steppe', { config });
  const program = (app: string): object => ({
    ...(checkout && { executable: `${checkout}/apps/${app}/dist/bundle/main.mjs` }),
  });
  const server = `server { enabled = true bootstrap_expect = 1 encrypt = "${CLUSTER_KEY}" }`;
  const { host } = cluster.add({ ...program('server'), name: 'server', config: server });
  const client = `client {
    key = "${CLIENT_KEY}"
    servers = ["${host}:4647"]
    options = {
      "driver.allowlist" = "raw_exec"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }`;
  cluster.add({ ...program('worker'), name: 'worker', app: 'worker', config: client });
  return cluster;
}

async function measure(rounds: readonly (readonly Cluster[])[]): Promise<Usage[][]> {
  for (const cluster of rounds.flat()) await cluster.start();
  await sleep(REST_MS);
  const agents = rounds.flat().flatMap(({ running }) => running);
  const cpuMs = new Map(await Promise.all(agents.map(async (agent) => [agent, await measureIdle(agent)] as const)));
  const mib = new Map(agents.map((agent) => [agent, memoryAlone([agent.pid]) / 2 ** 20]));
  const usages: Usage[][] = [];
  for (const round of rounds) {
    const requestUs = await Promise.all(round.map((cluster) => measureRequest(cluster.agent('server'))));
    usages.push(
      round.map((cluster, i) => ({
        serverMs: cpuMs.get(cluster.agent('server')) ?? Number.NaN,
        serverMib: mib.get(cluster.agent('server')) ?? Number.NaN,
        workerMs: cpuMs.get(cluster.agent('worker')) ?? Number.NaN,
        workerMib: mib.get(cluster.agent('worker')) ?? Number.NaN,
        requestUs: requestUs[i] ?? Number.NaN,
      })),
    );
  }
  return usages;
}

/** @returns milliseconds of CPU time per second */
async function measureIdle({ pid }: BuiltAgent): Promise<number> {
  const periods: number[] = [];
  while (periods.length < IDLE_PERIODS) {
    const before = exactCpuUs(pid);
    await sleep(IDLE_MS);
    periods.push((exactCpuUs(pid) - before) / IDLE_MS);
  }
  return median(periods);
}

/** Each connection sends a request whenever a response begins. */
async function measureRequest({ host, pid }: BuiltAgent): Promise<number> {
  execFileSync('taskset', ['-a', '-p', '1', `${pid}`]);
  let responses = 0;
  const sockets = Array.from({ length: CONNECTIONS }, (): Socket => {
    const socket = connect(4646, host, () => socket.write(REQUEST)).on('data', (bytes: Buffer) => {
      if (bytes.toString('latin1', 0, 12) !== 'HTTP/1.1 200') return;
      responses += 1;
      socket.write(REQUEST);
    });
    return socket;
  });
  await sleep(WARM_UP_MS);
  const [usBefore, responsesBefore] = [exactCpuUs(pid), responses];
  await sleep(LOAD_MS);
  for (const socket of sockets) socket.destroy();
  return (exactCpuUs(pid) - usBefore) / (responses - responsesBefore);
}
