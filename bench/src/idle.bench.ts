// Measures what every process of an idle machine, and of three idle servers, uses, beside the last release and Nomad.
import { CLUSTER_KEY, type AgentOptions, type Cluster } from '@steppe/test/kit';
import { ownLoopbackHost } from '@steppe/testing';
import { setTimeout as sleep } from 'node:timers/promises';
import { prepareBaseline } from './baseline-build.js';
import { comparedConfiguration } from './compared-agents.js';
import { cpuMsOf, memoryAlone, processTree, sleepsOfThread, threadsOf } from './process-tree.js';
import { createComparedCluster, hasNomad, NO_NOMAD, type Product } from './products.js';
import { budgetCell, table } from './statistics.js';

interface Setup {
  readonly name: string;
  readonly servers: number;
  /** V8 compacts the heap once after the start, and the later the less a program allocates. */
  readonly restMs: number;
}

const SETUPS: readonly Setup[] = [
  { name: 'one machine', servers: 1, restMs: 70_000 },
  { name: 'three servers', servers: 3, restMs: 30_000 },
];
const MEASURE_MS = 30_000;
const TELEMETRY = 'telemetry { prometheus_metrics = true publish_node_metrics = true }';

interface Subject {
  readonly product: Product;
  /** Default: this one. */
  readonly checkout?: string;
}

type Usage = Readonly<Record<'cpuMs' | 'wakeUps' | 'serverWakeUps' | 'mib', number>>;

const ROWS: readonly { name: string; key: keyof Usage; unit?: string; most?: number }[] = [
  { name: 'CPU time per second', key: 'cpuMs', unit: ' ms' },
  { name: 'wake-ups per second, all threads', key: 'wakeUps' },
  { name: "wake-ups per second, a server's event loop", key: 'serverWakeUps', most: 40 },
  { name: 'proportional set size', key: 'mib', unit: ' MiB' },
];

export async function run(): Promise<string> {
  const { commit, checkout } = prepareBaseline();
  const subjects: Subject[] = [{ product: 'Steppe' }, { product: 'Steppe', checkout }];
  if (hasNomad) subjects.push({ product: 'Nomad' });
  const rows: string[][] = [];
  for (const setup of SETUPS) {
    const usages = await measure(setup, subjects);
    for (const { name, key, unit = '', most } of ROWS) {
      const [ours = Number.NaN, baseline, nomad] = usages.map((usage) => usage[key]);
      const text = (value: number): string => value.toFixed(key === 'cpuMs' ? 1 : 0) + unit;
      const beside = (other?: number): string[] => (other ? [text(other), (ours / other).toFixed(2)] : ['', '']);
      const budget = most === undefined ? '' : budgetCell(`≤ ${most}`, ours <= most);
      // Nomad has no event loop.
      const peer = key === 'serverWakeUps' ? undefined : nomad;
      rows.push([`${setup.name}: ${name}`, text(ours), ...beside(peer), ...beside(baseline), budget]);
    }
  }
  const notes = [
    'With ACLs and TLS. The machine has a server, and a client agent with `raw_exec` as its only driver. Every process counts, including etcd and its keeper.',
    `All products run at once, and are measured for ${MEASURE_MS / 1_000} s. Memory counts each mapped file once, as if a product ran alone.`,
    `The baseline is ${commit}.`,
    ...(hasNomad ? [] : [NO_NOMAD]),
  ];
  const head = ['measurement', 'Steppe', 'Nomad', 'ratio', 'baseline', 'ratio to the baseline', 'budget'];
  return `${table(head, rows)}\n\n${notes.join(' ')}`;
}

async function measure({ servers, restMs }: Setup, subjects: readonly Subject[]): Promise<readonly Usage[]> {
  const clusters = subjects.map((subject) => createRegion(subject, servers));
  try {
    for (const cluster of clusters) {
      await cluster.start();
      if (servers === 1) await cluster.agent('server-0').waitForNodes(1);
    }
    await sleep(restMs);
    const meters = clusters.map(startMeter);
    await sleep(MEASURE_MS);
    return meters.map((read) => read());
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
}

/** A single server gets etcd and a client agent, as with `steppe init`. */
function createRegion({ product, checkout }: Subject, servers: number): Cluster {
  const cluster = createComparedCluster(product, { isSecure: true });
  const program = (app: 'server' | 'worker'): AgentOptions =>
    product === 'Steppe'
      ? { app, ...(checkout && { executable: `${checkout}/apps/${app}/dist/bundle/main.mjs` }) }
      : {};
  const hosts = Array.from({ length: servers }, () => ownLoopbackHost());
  const config = `${TELEMETRY}
    server {
      enabled = true
      bootstrap_expect = ${servers}
      encrypt = "${CLUSTER_KEY}"
      ${servers > 1 ? `server_join { retry_join = ${JSON.stringify(hosts)} retry_interval = "1s" }` : ''}
      ${product === 'Steppe' ? 'state { engine = "etcd" }' : ''}
    }`;
  for (const [i, host] of hosts.entries()) cluster.add({ ...program('server'), name: `server-${i}`, host, config });
  if (servers > 1) return cluster;
  const node = { name: 'client', allocations: `${cluster.directory}/alloc`, server: hosts.join() };
  const client = comparedConfiguration({ driver: 'raw_exec', driverConfig: 'enabled = true', node });
  cluster.add({ ...program('worker'), name: node.name, config: TELEMETRY + client });
  return cluster;
}

const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0);

/** @returns a function that gives the usage since now */
function startMeter({ running }: Cluster): () => Usage {
  const listProcesses = (): number[] => running.flatMap(({ pid }) => processTree(pid)).map(({ pid }) => pid);
  const readCpuMs = (): number => sum(running.map(({ pid }) => cpuMsOf(pid)));
  const threads = listProcesses().flatMap(threadsOf);
  const sleeps = new Map(threads.map((id) => [id, sleepsOfThread(id)]));
  const [cpuMs, begunMs] = [readCpuMs(), performance.now()];
  return () => {
    const pids = listProcesses();
    for (const { name, pid, program } of running) {
      if (!pids.includes(pid)) throw new Error(`${name} has exited:\n${program.output}`);
    }
    const seconds = (performance.now() - begunMs) / 1_000;
    const wakeUpsOf = (id: number): number => (sleepsOfThread(id) - (sleeps.get(id) ?? 0)) / seconds;
    return {
      cpuMs: (readCpuMs() - cpuMs) / seconds,
      wakeUps: sum(pids.flatMap(threadsOf).map(wakeUpsOf)),
      serverWakeUps: Math.max(...running.filter(({ name }) => name !== 'client').map(({ pid }) => wakeUpsOf(pid))),
      mib: memoryAlone(pids) / 2 ** 20,
    };
  };
}
