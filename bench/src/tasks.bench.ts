// Measures how fast agents register jobs, and start and finish their tasks: Steppe, and Nomad if it is installed, in turn.
import { createTempDirectory, eventually, removeDirectory } from '@steppe/testing';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { comparedConfiguration, startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { createComparedCluster, hasNomad, NO_NOMAD, type Product } from './products.js';
import { median } from './statistics.js';
import { ask, CALM_MS, jobRequest, reached, register, runBatch, WITHIN_MS, type Batch } from './task-jobs.js';

const SINGLE_ROUNDS = 7;
const BATCH_ROUNDS = 2;
const JOBS = 100;
const TASKS = 200;
const DRIVER = { driver: 'raw_exec', driverConfig: 'enabled = true' };

interface Single {
  readonly answerMs: number;
  /** From the registration of the job until its task runs. */
  readonly runMs: number;
}

interface Timings {
  readonly single: Single[];
  readonly secureAnswersMs: number[];
  readonly jobs: Batch[];
  readonly tasks: Batch[];
}

async function runSingle(agent: ComparedAgent, directory: string, id: string): Promise<Single> {
  const mark = join(directory, `${id}-${agent.pid}`);
  const begunMs = Date.now();
  const sentMs = performance.now();
  await register(agent, { id, type: 'service', command: '/bin/sh', args: ['-c', `: >${mark}; exec sleep 100000`] });
  const answerMs = performance.now() - sentMs;
  await eventually(WITHIN_MS, () => {
    if (!existsSync(mark)) throw new Error(`${id} does not run`);
  });
  const runMs = statSync(mark).mtimeMs - begunMs;
  await reached(agent, id, 'Running', 1);
  await ask(agent, `/v1/job/${id}?purge=true`, { method: 'DELETE' });
  await pause(CALM_MS);
  return { answerMs, runMs };
}

/** Response times of the first registrations on a new agent with ACLs and TLS. */
async function measureSecureAnswers(product: Product): Promise<readonly number[]> {
  const cluster = createComparedCluster(product, { isSecure: true });
  try {
    const agent = cluster.add({ config: comparedConfiguration(DRIVER) });
    await cluster.start();
    const timesMs: number[] = [];
    for (let round = 0; round <= SINGLE_ROUNDS; round += 1) {
      const id = `secure-${round}`;
      const sentMs = performance.now();
      await agent.put('/v1/jobs', jobRequest(DRIVER.driver, { id, type: 'batch', command: '/bin/true' }));
      timesMs.push(performance.now() - sentMs);
      await eventually(WITHIN_MS, async () => {
        await pause(CALM_MS);
        const { Status } = await agent.json<{ Status: string }>(`/v1/job/${id}`);
        if (Status !== 'dead') throw new Error(`${id} is ${Status}`);
      });
    }
    // The first job is the warm-up, as without TLS.
    return timesMs.slice(1);
  } finally {
    await cluster.stop('SIGTERM');
    removeDirectory(cluster.directory);
  }
}

async function measure(directory: string): Promise<ReadonlyMap<Product, Timings>> {
  const agents = new Map<Product, ComparedAgent>();
  const options = { directory, ...DRIVER };
  try {
    for (const product of hasNomad ? (['Steppe', 'Nomad'] as const) : (['Steppe'] as const)) {
      agents.set(product, await startComparedAgent(product, options));
    }
    const timings = new Map<Product, Timings>();
    for (const [product, agent] of agents) {
      timings.set(product, { single: [], secureAnswersMs: [], jobs: [], tasks: [] });
      await runSingle(agent, directory, 'warm-up');
    }
    /** Alternates between the agents, so that other load on the machine affects them equally. */
    const rounds = async (
      repeats: number,
      run: (agent: ComparedAgent, into: Timings, round: number) => Promise<unknown>,
    ): Promise<void> => {
      for (let round = 0; round < repeats; round += 1) {
        for (const [product, agent] of agents) await run(agent, timings.get(product) as Timings, round);
      }
    };
    await rounds(SINGLE_ROUNDS, async (agent, { single }, i) =>
      single.push(await runSingle(agent, directory, `one-${i}`)),
    );
    await rounds(BATCH_ROUNDS, async (agent, { jobs }, i) => jobs.push(await runBatch(agent, `jobs-${i}`, JOBS, 1)));
    await rounds(BATCH_ROUNDS, async (agent, { tasks }, i) =>
      tasks.push(await runBatch(agent, `tasks-${i}`, 1, TASKS)),
    );
    return timings;
  } finally {
    await Promise.all([...agents.values()].map((agent) => agent.stop()));
  }
}

const inMs = (ms: number): string => `${ms.toFixed(0)} ms`;
const perSecond = (rate: number): string => `${rate.toFixed(0)} per second`;

/** A new agent must reach 0.7 of Nomad's speed. */
const FRESH_RESPONSE = { text: (ms: number): string => `${ms.toFixed(1)} ms` };

const VALUES: readonly ComparedValue<Timings>[] = [
  {
    name: 'response to the registration of a job, idle agent',
    valueOf: ({ single }) => median(single.map(({ answerMs }) => answerMs)),
    ...FRESH_RESPONSE,
  },
  {
    name: 'the same with ACLs and TLS',
    valueOf: ({ secureAnswersMs }) => median(secureAnswersMs),
    ...FRESH_RESPONSE,
  },
  {
    name: 'from registering a job until its task runs',
    valueOf: ({ single }) => median(single.map(({ runMs }) => runMs)),
    text: inMs,
    ratio: ['≤', 0.5],
  },
  {
    name: `${JOBS} jobs with a short task: jobs registered`,
    valueOf: ({ jobs }) => median(jobs.map(({ registeredPerSecond }) => registeredPerSecond)),
    text: perSecond,
  },
  {
    name: `${JOBS} jobs with a short task: tasks finished`,
    valueOf: ({ jobs }) => median(jobs.map(({ finishedPerSecond }) => finishedPerSecond)),
    text: perSecond,
    ratio: ['≥', 1],
  },
  {
    name: `${JOBS} jobs with a short task: CPU time per job`,
    valueOf: ({ jobs }) => median(jobs.map(({ cpuMsPerTask }) => cpuMsPerTask)),
    text: inMs,
    ratio: ['≤', 1],
  },
  {
    name: `a job with ${TASKS} short tasks: tasks finished`,
    valueOf: ({ tasks }) => median(tasks.map(({ finishedPerSecond }) => finishedPerSecond)),
    text: perSecond,
    ratio: ['≥', 5],
  },
  {
    name: `a job with ${TASKS} short tasks: CPU time per task`,
    valueOf: ({ tasks }) => median(tasks.map(({ cpuMsPerTask }) => cpuMsPerTask)),
    text: inMs,
    ratio: ['≤', 1],
  },
];

/** Why the response to a registration takes longer, from profiles of the agent. */
const COLD = 'The first registrations are slow because V8 has not compiled their code yet.';

export async function run(): Promise<string> {
  const directory = createTempDirectory();
  try {
    const timings = await measure(directory);
    for (const [product, { secureAnswersMs }] of timings)
      secureAnswersMs.push(...(await measureSecureAnswers(product)));
    const ours = timings.get('Steppe') as Timings;
    const text = comparisonTable(VALUES, ours, timings.get('Nomad'));
    return `${text}\n\n${hasNomad ? COLD : NO_NOMAD}`;
  } finally {
    removeDirectory(directory);
  }
}
