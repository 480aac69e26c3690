// A short workload on each main path of a build.
import { HAS_ETCD } from '@steppe/state/testing';
import { createTempDirectory, removeDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { startComparedAgent, type ComparedAgent } from '../compared-agents.js';
import { JobRegistrar } from '../job-registrar.js';
import { cpuMsOf, memoryOf } from '../process-tree.js';
import { createSteppeCluster } from '../products.js';
import { measure } from '../request-load.js';
import { pause, startServers } from '../server-regions.js';
import { median } from '../statistics.js';
import { register, runBatch } from '../task-jobs.js';

/** By name and unit. Less is better. */
export type Costs = Record<string, number>;

type Samples = AsyncGenerator<Costs, void>;

const PATHS = ['/v1/agent/health', '/v1/agent/members', '/v1/jobs', '/v1/nodes'];
const CONNECTIONS = 32;
const TASKS = 100;
const JOBS = 500;
/** Each workload has this many parts, between which the other builds have their turn. */
const PARTS = 5;
const REST_MS = 1_000;
/** Time for a server to evaluate a job, so that the next request finds it idle. */
const IDLE_MS = 30;

async function* time(name: string, samples: number, action: (n: number) => unknown): Samples {
  for (let n = 0; n < samples; n += 1) {
    await pause(IDLE_MS);
    const begunMs = performance.now();
    await action(n);
    yield { [name]: performance.now() - begunMs };
  }
}

async function* measureRequests(agent: ComparedAgent): Samples {
  const load = { seconds: 1 / PARTS, connections: CONNECTIONS };
  // Warms up all routes.
  await measure(agent, { ...load, seconds: 2, pathOf: (n) => PATHS[n % PATHS.length] ?? '' });
  for (let part = 0; part < PARTS; part += 1) {
    for (const path of PATHS)
      yield { [`CPU time of \`${path}\`, µs`]: (await measure(agent, { ...load, pathOf: () => path })).us };
  }
}

async function* measureAgent(main: string): Samples {
  const directory = createTempDirectory();
  const begunMs = performance.now();
  const options = { directory, main, driver: 'raw_exec', driverConfig: 'enabled = true' };
  const agent = await startComparedAgent('Steppe', options);
  try {
    yield { 'time until the node is ready, ms': performance.now() - begunMs, 'CPU time until then, ms': agent.cpuMs() };
    await pause(REST_MS);
    yield { 'proportional set size of the idle agent, MiB': memoryOf(agent.pid) / 2 ** 20 };
    yield* time('time of `node status`, ms', PARTS, () =>
      execFileSync(process.execPath, [main, 'node', 'status', `-address=${agent.url}`]),
    );
    yield* time('response to a job registration, ms', 30, (n) =>
      register(agent, { id: `job-${n}`, type: 'batch', count: 0, command: '/bin/true' }),
    );
    yield* measureRequests(agent);
    yield {
      [`CPU time for each of ${TASKS} short tasks, ms`]: (await runBatch(agent, 'short', 1, TASKS)).cpuMsPerTask,
    };
  } finally {
    await agent.stop();
    removeDirectory(directory);
  }
}

async function* measureServers(main: string): Samples {
  const cluster = createSteppeCluster({ hasAcl: true, defaults: { executable: main } });
  const registrar = new JobRegistrar(await startServers(cluster, 3));
  const cpuMs = (): number => registrar.servers.reduce((sum, { pid }) => sum + cpuMsOf(pid), 0);
  try {
    await registrar.createToken();
    yield {};
    const [beforeMs, firstIndex] = [cpuMs(), await registrar.readIndex()];
    await registrar.growTo(JOBS, CONNECTIONS);
    await registrar.evaluated();
    yield {
      [`CPU time of three servers with ACLs for each of ${JOBS} jobs, ms`]: (cpuMs() - beforeMs) / JOBS,
      'commits for each of those jobs': ((await registrar.readIndex()) - firstIndex) / JOBS,
    };
  } finally {
    registrar.close();
    await cluster.stop();
    removeDirectory(cluster.directory);
  }
}

async function* measureBuild(main: string): Samples {
  yield* measureAgent(main);
  if (HAS_ETCD) yield* measureServers(main);
}

/**
 * Lets builds take turns at each sample, because the speed of a shared machine changes within seconds.
 * @param mains - paths of their `steppe` programs
 */
export async function measureInTurns(mains: readonly string[]): Promise<readonly Costs[]> {
  const runs = mains.map((main) => ({ samples: measureBuild(main), byName: new Map<string, readonly number[]>() }));
  try {
    for (let isDone = false; !isDone; ) {
      for (const { samples, byName } of runs) {
        const { value: costs } = await samples.next();
        isDone = costs === undefined;
        for (const [name, cost] of Object.entries(costs ?? {})) byName.set(name, [...(byName.get(name) ?? []), cost]);
      }
    }
  } finally {
    for (const { samples } of runs) await samples.return();
  }
  return runs.map(({ byName }) => Object.fromEntries(Array.from(byName, ([name, all]) => [name, median(all)])));
}
