import { eventually, ownLoopbackHost, Program, programOnPath } from '@steppe/testing';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MAIN } from './agent-process.js';
import { hasNomad } from './compared-agents.js';
import { cpuMsOf } from './process-tree.js';
import { budgetCell, median, table } from './statistics.js';

const READY_MS = 60_000;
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
  const directory = mkdtempSync(join(tmpdir(), 'steppe-bench-'));
  const agents: PlanAgent[] = [];
  try {
    for (const product of ['Steppe', 'Nomad'] as const) agents.push(await startPlanAgent(product, directory));
    const rows: string[][] = [];
    for (const [name, changes] of Object.entries(JOBS)) {
      const rounds: number[][] = [];
      for (let i = 0; i < ROUNDS; i += 1) {
        const round: number[] = [];
        for (const agent of agents) round.push(await agent.plan({ ...GROUP, ...changes }));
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
    rmSync(directory, { recursive: true, force: true });
  }
}

/** An agent that is server and client, and plans jobs without running them. */
interface PlanAgent {
  /** Plans a new job with one group. @returns the CPU time of the agent in milliseconds */
  plan(group: object): Promise<number>;
  stop(): Promise<void>;
}

/** Both programs read the same configuration. */
async function startPlanAgent(product: 'Steppe' | 'Nomad', parent: string): Promise<PlanAgent> {
  const host = ownLoopbackHost();
  const directory = join(parent, product);
  mkdirSync(directory);
  const file = join(directory, 'agent.hcl');
  writeFileSync(file, configuration(host, directory));
  const args = ['agent', `-config=${file}`];
  const program =
    product === 'Steppe' ? new Program(MAIN, args) : new Program(programOnPath('nomad') ?? '', args, { runner: [] });
  const ask = async (path: string, body?: object): Promise<unknown> => {
    const request = body === undefined ? {} : { method: 'PUT', body: JSON.stringify(body) };
    const reply = await fetch(`http://${host}:4646${path}`, request);
    if (!reply.ok) throw new Error(`${product}: ${path}: ${reply.status} ${await reply.text()}`);
    return reply.json();
  };
  const stop = async (): Promise<void> => {
    program.kill('SIGTERM');
    await program.exit;
  };
  const plan = async (group: object): Promise<number> => {
    const job = { ID: 'planned', Name: 'planned', Type: 'service', Datacenters: ['*'], TaskGroups: [group] };
    const before = cpuMsOf(program.pid);
    const planned = (await ask('/v1/job/planned/plan', { Job: job, Diff: false })) as { FailedTGAllocs: object | null };
    const cpuMs = cpuMsOf(program.pid) - before;
    if (planned.FailedTGAllocs !== null) {
      throw new Error(`${product}: no room: ${JSON.stringify(planned.FailedTGAllocs)}`);
    }
    return cpuMs;
  };
  try {
    await program.waitFor('agent started!');
    await eventually(READY_MS, async () => {
      const nodes = (await ask('/v1/nodes')) as readonly { readonly Status: string }[];
      if (nodes[0]?.Status !== 'ready') throw new Error(program.output);
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { plan, stop };
}

/** Switches off everything that would look for programs and services outside of the benchmark. */
const configuration = (host: string, directory: string): string => `
  bind_addr = "${host}"
  advertise {
    http = "${host}"
    rpc = "${host}"
    serf = "${host}"
  }
  data_dir = "${directory}/data"
  disable_update_check = true
  server {
    enabled = true
    bootstrap_expect = 1
  }
  client {
    enabled = true
    network_interface = "lo"
    cpu_total_compute = 100000
    memory_total_mb = 100000
    options = {
      "driver.allowlist" = "raw_exec"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }
  consul {
    address = "unix://${directory}/no-consul.sock"
    auto_advertise = false
    client_auto_join = false
    server_auto_join = false
  }
  plugin "raw_exec" {
    config {
      enabled = true
    }
  }
`;
