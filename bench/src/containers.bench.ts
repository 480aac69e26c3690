// Measures how fast agents start containers: Steppe, and Nomad if it is installed, in turn on one engine. Each container creates
// a file as soon as it runs, so the times do not depend on what the agents report.
import { ContainerEngine, eventually } from '@steppe/testing';
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { median } from './statistics.js';

const SINGLE_ROUNDS = 7;
const BATCH_ROUNDS = 3;
const BATCH = 10;
const WITHIN_MS = 120_000;
const REMOVAL_CHECK_MS = 500;

interface Started {
  /** From the registration of the job until its last container runs. */
  readonly ms: number;
  /** CPU time of the agent until all containers have been removed. */
  readonly cpuMs: number;
}

interface Timings {
  readonly single: Started[];
  readonly batch: Started[];
}

/** Runs a job, measures it, and removes it. */
async function start(agent: ComparedAgent, engine: ContainerEngine, id: string, count: number): Promise<Started> {
  const marks = join(engine.directory, 'marks', id);
  mkdirSync(marks, { recursive: true });
  const task = {
    Name: 'main',
    Driver: 'docker',
    Config: {
      image: engine.image,
      command: 'sh',
      args: ['-c', 'touch /marks/$NOMAD_ALLOC_ID; exec sleep 100000'],
      volumes: [`${marks}:/marks`],
    },
    KillSignal: 'SIGKILL',
    Resources: { CPU: 10, MemoryMB: 16 },
  };
  const job = { ID: id, Name: id, Datacenters: ['*'], TaskGroups: [{ Name: 'main', Count: count, Tasks: [task] }] };
  const cpuMs = agent.cpuMs();
  const begunMs = Date.now();
  const reply = await fetch(`${agent.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job: job }) });
  if (reply.status !== 200) throw new Error(await reply.text());
  await eventually(WITHIN_MS, () => {
    if (readdirSync(marks).length < count) throw new Error(`${id}: not all containers run`);
  });
  const runMs = readdirSync(marks).map((name) => statSync(join(marks, name)).mtimeMs);
  await (await fetch(`${agent.url}/v1/job/${id}`, { method: 'DELETE' })).text();
  await eventually(WITHIN_MS, async () => {
    // Each question to the engine takes time from what it has to do.
    await pause(REMOVAL_CHECK_MS);
    if ((await engine.run('ps', '-aq')) !== '') throw new Error(`${id}: not all containers have been removed`);
  });
  rmSync(marks, { recursive: true });
  return { ms: Math.max(...runMs) - begunMs, cpuMs: agent.cpuMs() - cpuMs };
}

const startAgent = (product: Product, { directory, endpoint, pauseImage }: ContainerEngine): Promise<ComparedAgent> =>
  startComparedAgent(product, {
    directory,
    driver: 'docker',
    driverConfig: `
      endpoint = "${endpoint}"
      infra_image = "${pauseImage}"
      gc {
        image = false
      }
      volumes {
        enabled = true
      }`,
  });

async function measure(engine: ContainerEngine): Promise<ReadonlyMap<string, Timings>> {
  const agents = new Map<string, ComparedAgent>();
  try {
    agents.set('Steppe', await startAgent('Steppe', engine));
    if (hasNomad) agents.set('Nomad', await startAgent('Nomad', engine));
    const timings = new Map([...agents.keys()].map((name): [string, Timings] => [name, { single: [], batch: [] }]));
    /** Alternates between the agents, so that other load on the machine affects them equally. */
    const rounds = async (what: keyof Timings, count: number, repeats: number): Promise<void> => {
      for (let round = 0; round < repeats; round += 1) {
        for (const [name, agent] of agents) {
          timings.get(name)?.[what].push(await start(agent, engine, `${what}-${round}`, count));
        }
      }
    };
    for (const agent of agents.values()) await start(agent, engine, 'warm-up', 1);
    await rounds('single', 1, SINGLE_ROUNDS);
    await rounds('batch', BATCH, BATCH_ROUNDS);
    return timings;
  } finally {
    await Promise.all([...agents.values()].map((agent) => agent.stop()));
  }
}

const inMs = (ms: number): string => `${ms.toFixed(0)} ms`;

const VALUES: readonly ComparedValue<Timings>[] = [
  {
    name: 'from registering a job until its container runs',
    valueOf: ({ single }) => median(single.map(({ ms }) => ms)),
    text: inMs,
    ratio: ['≤', 1],
  },
  {
    name: `the same until all ${BATCH} containers of a job run`,
    valueOf: ({ batch }) => median(batch.map(({ ms }) => ms)),
    text: (ms) => `${inMs(ms)}, ${((1_000 * BATCH) / ms).toFixed(1)} per second`,
    ratio: ['≤', 1],
  },
  {
    name: 'CPU time of the agent per container',
    valueOf: ({ batch }) => median(batch.map(({ cpuMs }) => cpuMs / BATCH)),
    text: inMs,
    ratio: ['≤', 1],
  },
];

const NOTE =
  'Nomad asks the engine for its version and state before it starts a container, which takes Podman about a second each.';

export async function run(): Promise<string> {
  const engine = await ContainerEngine.start();
  if (typeof engine === 'string') return `Not measured: no container engine (${engine}).`;
  try {
    const timings = await measure(engine);
    const ours = timings.get('Steppe') ?? { single: [], batch: [] };
    return `${comparisonTable(VALUES, ours, timings.get('Nomad'))}\n\n${hasNomad ? NOTE : NO_NOMAD}`;
  } finally {
    await engine.stop();
  }
}
