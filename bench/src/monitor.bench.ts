// Measures what one reader of `monitor` costs a client agent that logs each of its requests.
import { steppePath } from '@steppe/test/kit';
import { createTempDirectory, eventually } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { comparisonTable } from './comparison-table.js';
import { exactCpuUs } from './cpu-time.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { median } from './statistics.js';
import { hasWrk, NO_WRK, WrkLoad } from './wrk-load.js';

const ROUNDS = 9;
const MEASURED_MS = 300;
const WARM_UP_REQUESTS = 20_000;

export const isPartial = !hasWrk || !hasNomad;

interface Round {
  readonly alone: number;
  readonly local: Followed;
  readonly forwarded: Followed;
}

interface Followed {
  readonly rate: number;
  readonly usPerLine: number;
}

async function measureFollowed(
  product: Product,
  load: WrkLoad,
  file: string,
  flags: readonly string[],
): Promise<Followed> {
  const output = openSync(file, 'w');
  const program = product === 'Steppe' ? steppePath : 'nomad';
  const reader = spawn(program, ['monitor', '-log-level=debug', ...flags], { stdio: ['ignore', output, 'inherit'] });
  closeSync(output);
  try {
    await eventually(async () => {
      await load.measure(MEASURED_MS);
      if (statSync(file).size === 0) throw new Error('the reader has printed nothing');
    });
    const countLines = (): number => readFileSync(file, 'latin1').split('\n').length;
    const [usBefore, linesBefore] = [exactCpuUs(reader.pid ?? 0), countLines()];
    const { rate } = await load.measure(MEASURED_MS);
    return { rate, usPerLine: (exactCpuUs(reader.pid ?? 0) - usBefore) / (countLines() - linesBefore) };
  } finally {
    reader.kill('SIGKILL');
    await once(reader, 'close');
  }
}

async function measure(product: Product): Promise<readonly Round[]> {
  const root = createTempDirectory();
  const start = (name: string, server?: string): Promise<ComparedAgent> => {
    const directory = join(root, name);
    mkdirSync(directory);
    const node = { name, allocations: join(directory, 'alloc'), ...(server !== undefined && { server }) };
    return startComparedAgent(product, { directory, driver: 'raw_exec', driverConfig: 'enabled = true', node });
  };
  const server = await start('server');
  const client = await start('client', new URL(server.url).hostname);
  const load = await WrkLoad.start(client, '/v1/agent/health', WARM_UP_REQUESTS);
  try {
    const nodes = await server.api.json<readonly { readonly ID: string; readonly Name: string }[]>('/v1/nodes');
    const nodeId = nodes.find(({ Name }) => Name === 'client')?.ID ?? '';
    const follow = (...flags: readonly string[]): Promise<Followed> =>
      measureFollowed(product, load, join(root, 'output'), flags);
    const rounds: Round[] = [];
    while (rounds.length < ROUNDS) {
      const local = await follow(`-address=${client.url}`);
      const forwarded = await follow(`-address=${server.url}`, `-node-id=${nodeId}`);
      await load.measure(MEASURED_MS);
      rounds.push({ local, forwarded, alone: (await load.measure(MEASURED_MS)).rate });
    }
    return rounds;
  } finally {
    await load.stop();
    await client.stop();
    await server.stop();
  }
}

export async function run(): Promise<string> {
  if (!hasWrk) return NO_WRK;
  const of = (read: (round: Round) => number) => (rounds: readonly Round[]) => median(rounds.map(read));
  const rate = (value: number): string => `${Math.round(value).toLocaleString('en')} per second`;
  const rows = (['local', 'forwarded'] as const).flatMap((way) => [
    { name: `requests with a ${way} reader`, valueOf: of((round) => round[way].rate), text: rate },
    {
      name: `share of the rate that a ${way} reader costs`,
      valueOf: of((round) => 100 * (1 - round[way].rate / round.alone)),
      text: (value: number): string => `${value.toFixed(0)} %`,
      value: ['≤', 15] as const,
    },
  ]);
  const table = comparisonTable(
    [
      { name: 'requests without a reader', valueOf: of(({ alone }) => alone), text: rate },
      ...rows,
      {
        name: 'CPU time of the command for each line',
        valueOf: of(({ local }) => local.usPerLine),
        text: (us) => `${us.toFixed(1)} µs`,
        ratio: ['≤', 1],
      },
    ],
    await measure('Steppe'),
    hasNomad ? await measure('Nomad') : undefined,
  );
  const method =
    `wrk asks a client agent for its health on 32 connections, without ACLs and TLS. The product's own \`monitor -log-level=debug\` writes the agent's log to a file, directly or through a server. ` +
    `All of them share the cores. Each figure is the median of ${ROUNDS} rounds of ${MEASURED_MS} ms.`;
  return [method, table, ...(hasNomad ? [] : [NO_NOMAD])].join('\n\n');
}
