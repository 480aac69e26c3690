import { ApiClient } from '@steppe/test/kit';
import { createTempDirectory, jobSpec, removeDirectory } from '@steppe/testing';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { hasNomad, type Product } from './products.js';
import { budgetCell, median, table } from './statistics.js';

const ROUNDS = 5;
const PLACED = 1_000;

/** Small enough for all allocations to fit on one node. */
const GROUP = {
  Name: 'front',
  Count: PLACED,
  EphemeralDisk: { SizeMB: 11 },
  Tasks: [
    {
      Name: 'main',
      Driver: 'raw_exec',
      Config: { command: 'true' },
      Resources: { CPU: 10, MemoryMB: 10 },
      LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
    },
  ],
};

const JOBS: Readonly<Record<string, object>> = {
  binpack: {},
  'binpack, spread over datacenters': { Spreads: [{ Attribute: '${node.datacenter}', Weight: 50 }] },
  'binpack, affinity to a datacenter': {
    Affinities: [{ LTarget: '${node.datacenter}', RTarget: 'dc1', Operand: '=', Weight: 50 }],
  },
};

/**
 * Compares the CPU time that Steppe and Nomad need to plan a job. Nomad's nodes are real agents, so there is only one
 * node instead of thousands.
 */
export async function comparePlans(): Promise<string> {
  if (!hasNomad) return 'There is no comparison with Nomad, because the program `nomad` is missing.';
  const directory = createTempDirectory();
  const agents: ComparedAgent[] = [];
  try {
    for (const product of ['Steppe', 'Nomad'] as const) agents.push(await startPlanAgent(product, directory));
    const rows: string[][] = [];
    for (const [name, changes] of Object.entries(JOBS)) {
      const rounds: number[][] = [];
      for (let i = 0; i < ROUNDS; i += 1) {
        const round: number[] = [];
        for (const agent of agents) round.push(await measurePlan(agent, { ...GROUP, ...changes }));
        rounds.push(round);
      }
      const [steppe = Number.NaN, nomad = Number.NaN] = agents.map((_, i) =>
        median(rounds.map((round) => round[i] ?? Number.NaN)),
      );
      const ratio = steppe / nomad;
      rows.push([name, `${steppe} ms`, `${nomad} ms`, ratio.toFixed(2), budgetCell('≤ 1.00', ratio <= 1)]);
    }
    return table(['job', 'Steppe', 'Nomad', 'ratio', 'budget'], rows);
  } finally {
    await Promise.all(agents.map((agent) => agent.stop()));
    removeDirectory(directory);
  }
}

function startPlanAgent(product: Product, directory: string): Promise<ComparedAgent> {
  const client = 'cpu_total_compute = 100000\nmemory_total_mb = 100000';
  return startComparedAgent(product, { directory, driver: 'raw_exec', driverConfig: 'enabled = true', client });
}

/** Plans a new job with one group. @returns the CPU time of the agent in milliseconds */
async function measurePlan(agent: ComparedAgent, group: object): Promise<number> {
  const Job = jobSpec('planned', { job: { Name: 'planned', Type: 'service', Datacenters: ['*'] }, group });
  const before = agent.cpuMs();
  const planned = await new ApiClient(agent.url).put<{ FailedTGAllocs: object | null }>('/v1/job/planned/plan', {
    Job,
    Diff: false,
  });
  const cpuMs = agent.cpuMs() - before;
  if (planned.FailedTGAllocs !== null) throw new Error(`no room: ${JSON.stringify(planned.FailedTGAllocs)}`);
  return cpuMs;
}
