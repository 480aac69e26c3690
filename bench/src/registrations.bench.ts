// Measures job registrations with ACLs: the response time of one server with a data directory, and the rate of three servers.
// The jobs have a count of 0, so each is evaluated once and needs no node.
import { HAS_ETCD } from '@steppe/state/testing';
import { removeDirectory } from '@steppe/testing';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { JobRegistrar } from './job-registrar.js';
import { cpuMsOf } from './process-tree.js';
import { createComparedCluster, hasNomad, NO_NOMAD, type Product } from './products.js';
import { pause, startServers } from './server-regions.js';
import { median } from './statistics.js';

const JOBS = [1_000, 10_000];
const WRITERS = 32;
const SAMPLES = 100;
/** Time for a server to evaluate a job, so that the next registration finds it idle. */
const IDLE_MS = 30;

interface Rate {
  readonly perSecond: number;
  /** Of all processes of all servers, including the job's evaluation. */
  readonly cpuMsPerJob: number;
}

/** Each list has one entry for each number of jobs. */
interface Timings {
  readonly responsesMs: readonly number[];
  readonly rates: readonly Rate[];
}

/** Runs `step` for each number of jobs, in one new region. */
async function inRegion<T>(
  product: Product,
  { size, jobs }: { readonly size: number; readonly jobs: readonly number[] },
  step: (registrar: JobRegistrar, jobs: number) => Promise<T>,
): Promise<readonly T[]> {
  const cluster = createComparedCluster(product, { hasAcl: true });
  const registrar = new JobRegistrar(await startServers(cluster, size));
  try {
    await registrar.createToken();
    const results: T[] = [];
    for (const count of jobs) results.push(await step(registrar, count));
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

async function rate(registrar: JobRegistrar, jobs: number): Promise<Rate> {
  const cpuMs = (): number => registrar.servers.reduce((sum, server) => sum + cpuMsOf(server.pid), 0);
  const added = jobs - registrar.registered;
  const cpuMsBefore = cpuMs();
  const begunMs = performance.now();
  await registrar.growTo(jobs, WRITERS);
  const perSecond = (1_000 * added) / (performance.now() - begunMs);
  await registrar.evaluated();
  return { perSecond, cpuMsPerJob: (cpuMs() - cpuMsBefore) / added };
}

const measure = async (product: Product, jobs: readonly number[]): Promise<Timings> => ({
  responsesMs: await inRegion(product, { size: 1, jobs: [0, ...jobs] }, responseMs),
  rates: await inRegion(product, { size: 3, jobs }, rate),
});

const LIMITS =
  'A single registration is limited by JavaScript on the main thread. Decoding, validating and encoding the job take about 3 ms before the ' +
  'commit begins, with no function above 5 %; the commit takes about 2 ms. Three servers are limited by the two cores that their nine ' +
  'processes share: the agents use about two thirds of the CPU time, etcd a quarter, and its keepers the rest.';

const inMs = (ms: number): string => `${ms.toFixed(1)} ms`;

const values = (jobs: readonly number[]): readonly ComparedValue<Timings>[] => [
  ...[0, ...jobs].map(
    (count, i): ComparedValue<Timings> => ({
      name: `one server: response time, median of ${SAMPLES} after ${count.toLocaleString('en')} jobs`,
      valueOf: ({ responsesMs }) => responsesMs[i] ?? Number.NaN,
      text: inMs,
      ratio: ['≤', 1],
    }),
  ),
  ...jobs.flatMap((count, i): readonly ComparedValue<Timings>[] => [
    {
      name: `three servers: jobs registered by ${WRITERS} writers, up to job ${count.toLocaleString('en')}`,
      valueOf: ({ rates }) => rates[i]?.perSecond ?? Number.NaN,
      text: (perSecond) => `${perSecond.toFixed(0)} per second`,
      ratio: ['≥', 1],
    },
    {
      name: 'the same: CPU time of all servers per job, with its evaluation',
      valueOf: ({ rates }) => rates[i]?.cpuMsPerJob ?? Number.NaN,
      text: inMs,
    },
  ]),
];

/** @param jobs - ascending sizes of the region */
export async function run(jobs: readonly number[] = JOBS): Promise<string> {
  if (!HAS_ETCD) return 'Not measured: `etcd` is not installed on this machine.';
  const ours = await measure('Steppe', jobs);
  const text = comparisonTable(values(jobs), ours, hasNomad ? await measure('Nomad', jobs) : undefined);
  return `${text}\n\n${hasNomad ? LIMITS : NO_NOMAD}`;
}
