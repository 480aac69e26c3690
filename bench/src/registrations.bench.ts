// Measures job registrations with ACLs, without and with TLS: the response time of one server with a data directory, and the
// rate of three servers. Most jobs have a count of 0, so each is evaluated once and needs no node.
import { HAS_ETCD } from '@steppe/state/testing';
import { CLIENT_KEY, type BuiltAgent, type Cluster } from '@steppe/test/kit';
import { eventually, removeDirectory } from '@steppe/testing';
import { comparedConfiguration } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { measureBurst, WRITERS, type Burst } from './job-burst.js';
import { JobRegistrar } from './job-registrar.js';
import { createComparedCluster, hasNomad, NO_NOMAD, type Product } from './products.js';
import { pause, startServers } from './server-regions.js';
import { median } from './statistics.js';

const JOBS = [1_000, 10_000];
const SAMPLES = 100;
/** Time for a server to evaluate a job, so that the next registration finds it idle. */
const IDLE_MS = 30;

interface Workload {
  /** Ascending sizes of the region. */
  readonly jobs: readonly number[];
  readonly isSecure: boolean;
}

/** Each list has one entry for each number of jobs. */
interface Timings {
  readonly responsesMs: readonly number[];
  readonly rates: readonly Burst[];
  /** Only for the first number of jobs. */
  readonly dispatches: readonly Burst[];
  readonly placements: readonly Burst[];
}

/** Runs `step` for each number of jobs, in one new region. */
async function inRegion<T>(
  product: Product,
  { size, jobs, isSecure }: Workload & { readonly size: number },
  step: (registrar: JobRegistrar, jobs: number, cluster: Cluster, product: Product) => Promise<T>,
): Promise<readonly T[]> {
  const cluster = createComparedCluster(product, { hasAcl: true, isSecure });
  const registrar = new JobRegistrar(await startServers(cluster, size, 'heartbeat_grace = "1h"'));
  try {
    await registrar.createToken();
    const results: T[] = [];
    for (const count of jobs) results.push(await step(registrar, count, cluster, product));
    return results;
  } finally {
    registrar.close();
    await cluster.stop();
    removeDirectory(cluster.directory);
  }
}

async function responseMs(registrar: JobRegistrar, jobs: number): Promise<number> {
  await registrar.growTo(jobs, WRITERS);
  await registrar.evaluated();
  const times: number[] = [];
  while (times.length < SAMPLES) {
    await pause(IDLE_MS);
    const begunMs = performance.now();
    await registrar.register();
    times.push(performance.now() - begunMs);
  }
  return median(times);
}

/** The node is killed once it is ready, so that its tasks take no CPU time from the servers. */
async function placingRate(registrar: JobRegistrar, jobs: number, cluster: Cluster, product: Product): Promise<Burst> {
  const [first] = registrar.servers as [BuiltAgent];
  const node = { name: 'node', allocations: `${cluster.directory}/allocations`, server: first.host };
  const key = product === 'Steppe' ? `key = "${CLIENT_KEY}"` : '';
  const client = `cpu_total_compute = 100000\nmemory_total_mb = 100000\n${key}`;
  const config = comparedConfiguration({ driver: 'raw_exec', driverConfig: 'enabled = true', node, client });
  const agent = await cluster.add({ config }).start();
  await eventually(async () => {
    const [stub] = await first.json<readonly { readonly Status: string }[]>('/v1/nodes');
    if (stub?.Status !== 'ready') throw new Error(agent.program.output);
  });
  process.kill(agent.pid, 'SIGKILL');
  registrar.shape = { ...registrar.shape, count: 1 };
  return measureBurst(registrar, jobs, jobs);
}

const measure = async (product: Product, { jobs, isSecure }: Workload): Promise<Timings> => ({
  placements: await inRegion(product, { size: 3, jobs: jobs.slice(0, 1), isSecure }, placingRate),
  responsesMs: await inRegion(product, { size: 1, jobs: [0, ...jobs], isSecure }, responseMs),
  rates: await inRegion(product, { size: 3, jobs, isSecure }, (registrar, count) => measureBurst(registrar, count)),
  dispatches: await inRegion(product, { size: 3, jobs: jobs.slice(0, 1), isSecure }, async (registrar, count) => {
    await registrar.useDispatches();
    return measureBurst(registrar, count);
  }),
});

const inMs = (ms: number): string => `${ms.toFixed(1)} ms`;
const perSecond = (rate: number): string => `${rate.toFixed(0)} per second`;

const values = (jobs: readonly number[]): readonly ComparedValue<Timings>[] => [
  ...[0, ...jobs].map(
    (count, i): ComparedValue<Timings> => ({
      name: `one server: response time, median of ${SAMPLES} after ${count.toLocaleString('en')} jobs`,
      valueOf: ({ responsesMs }) => responsesMs[i] ?? Number.NaN,
      text: inMs,
    }),
  ),
  ...jobs.flatMap((count, i) =>
    burstValues(`empty jobs up to ${count.toLocaleString('en')}`, 'evaluated', ({ rates }) => rates[i]),
  ),
  ...burstValues('dispatches of an empty job', 'evaluated', ({ dispatches }) => dispatches[0]),
  ...burstValues('jobs of one allocation', 'placed', ({ placements }) => placements[0]),
];

function burstValues(
  what: string,
  finished: 'evaluated' | 'placed',
  of: (timings: Timings) => Burst | undefined,
): readonly ComparedValue<Timings>[] {
  const row = (name: string, key: keyof Burst, text: (value: number) => string): ComparedValue<Timings> => ({
    name: `three servers, ${what}: ${name}`,
    valueOf: (timings) => of(timings)?.[key] ?? Number.NaN,
    text,
  });
  return [
    row('accepted', 'acceptedPerSecond', perSecond),
    { ...row(finished, 'finishedPerSecond', perSecond), ...(finished === 'placed' && { ratio: ['≥', 1.2] }) },
    row('CPU time of all servers for each', 'cpuMsPerJob', inMs),
    {
      ...row('commits for each', 'commitsPerJob', (value) => value.toFixed(2)),
      ...(finished === 'placed' && { value: ['≤', 0.2] }),
    },
  ];
}

async function compare(workload: Workload): Promise<string> {
  const rows = values(workload.jobs).map((row) =>
    workload.isSecure ? { ...row, name: `with TLS, ${row.name}` } : row,
  );
  return comparisonTable(
    rows,
    await measure('Steppe', workload),
    hasNomad ? await measure('Nomad', workload) : undefined,
  );
}

/** @param jobs - ascending sizes of the region */
export async function run(jobs: readonly number[] = JOBS): Promise<string> {
  if (!HAS_ETCD) return 'Not measured: `etcd` is not installed on this machine.';
  const plain = await compare({ jobs, isSecure: false });
  const secure = await compare({ jobs: jobs.slice(0, 1), isSecure: true });
  const method = `${WRITERS} writers send ${jobs[0]?.toLocaleString('en')} jobs, or the number named, to new servers. Jobs are accepted at the last reply, and evaluated or placed once no evaluation is pending. The region has one node. A commit is a step of the index.`;
  return [method, plain, secure, ...(hasNomad ? [] : [NO_NOMAD])].join('\n\n');
}
