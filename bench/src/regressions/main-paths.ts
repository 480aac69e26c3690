// A short workload on each main path of one build.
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

const PATHS = ['/v1/agent/health', '/v1/agent/members', '/v1/jobs', '/v1/nodes'];
const CONNECTIONS = 32;
const TASKS = 100;
const JOBS = 500;
const REST_MS = 1_000;
/** Time for a server to evaluate a job, so that the next request finds it idle. */
const IDLE_MS = 30;

async function timeMedian(samples: number, action: (n: number) => unknown): Promise<number> {
  const times: number[] = [];
  while (times.length < samples) {
    await pause(IDLE_MS);
    const begunMs = performance.now();
    await action(times.length);
    times.push(performance.now() - begunMs);
  }
  return median(times);
}

async function measureRequests(agent: ComparedAgent): Promise<Costs> {
  const load = { seconds: 1, connections: CONNECTIONS };
  // Warms up all routes.
  await measure(agent, { ...load, seconds: 2, pathOf: (n) => PATHS[n % PATHS.length] ?? '' });
  const costs: Costs = {};
  for (const path of PATHS)
    costs[`CPU time of \`${path}\`, µs`] = (await measure(agent, { ...load, pathOf: () => path })).us;
  return costs;
}

async function measureAgent(main: string): Promise<Costs> {
  const directory = createTempDirectory();
  const begunMs = performance.now();
  const options = { directory, main, driver: 'raw_exec', driverConfig: 'enabled = true' };
  const agent = await startComparedAgent('Steppe', options);
  try {
    const readyMs = performance.now() - begunMs;
    await pause(REST_MS);
    return {
      'time until the node is ready, ms': readyMs,
      'proportional set size of the idle agent, MiB': memoryOf(agent.pid) / 2 ** 20,
      'time of `node status`, ms': await timeMedian(5, () =>
        execFileSync(process.execPath, [main, 'node', 'status', `-address=${agent.url}`]),
      ),
      'response to a job registration, ms': await timeMedian(30, (n) =>
        register(agent, { id: `job-${n}`, type: 'batch', count: 0, command: '/bin/true' }),
      ),
      ...(await measureRequests(agent)),
      [`CPU time for each of ${TASKS} short tasks, ms`]: (await runBatch(agent, 'short', 1, TASKS)).cpuMsPerTask,
    };
  } finally {
    await agent.stop();
    removeDirectory(directory);
  }
}

async function measureServers(main: string): Promise<Costs> {
  const cluster = createSteppeCluster({ hasAcl: true, defaults: { executable: main } });
  const registrar = new JobRegistrar(await startServers(cluster, 3));
  const cpuMs = (): number => registrar.servers.reduce((sum, { pid }) => sum + cpuMsOf(pid), 0);
  try {
    await registrar.createToken();
    const beforeMs = cpuMs();
    await registrar.growTo(JOBS, CONNECTIONS);
    await registrar.evaluated();
    return { [`CPU time of three servers with ACLs for each of ${JOBS} jobs, ms`]: (cpuMs() - beforeMs) / JOBS };
  } finally {
    registrar.close();
    await cluster.stop();
    removeDirectory(cluster.directory);
  }
}

/** @param main - path of the `steppe` program */
export const measureCosts = async (main: string): Promise<Costs> => ({
  ...(await measureAgent(main)),
  ...(HAS_ETCD && (await measureServers(main))),
});
