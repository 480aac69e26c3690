// Measures the start of an agent and the time of a command, compared with Nomad.
import { steppePath, type BuiltAgent } from '@steppe/test/kit';
import { eventually, programOnPath } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { comparedConfiguration } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { createComparedCluster, hasNomad, NO_NOMAD, type Product } from './products.js';
import { describeNode } from './node-build.js';
import { median } from './statistics.js';

const ROUNDS = 3;
const COMMAND_RUNS = 5;
/** Wait before commands are timed, so that start-up work has finished. */
const REST_MS = 3_000;
const SERVER_NAME = 'server.global.nomad';
const SETUPS = ['dev', 'disk', 'secure'] as const;
type Setup = (typeof SETUPS)[number];

interface Sample {
  readonly setup: Setup;
  readonly key: 'readyMs' | 'commandMs' | 'emptyMs';
  readonly value: number;
}

interface Subject {
  readonly product: Product;
  /** Node.js, or Nomad. */
  readonly executable: string;
  readonly samples: Sample[];
}

const row = (name: string, setup: Setup, key: Sample['key'], most?: number): ComparedValue<readonly Sample[]> => ({
  name,
  valueOf: (samples) => median(samples.filter((s) => s.setup === setup && s.key === key).map(({ value }) => value)),
  text: (value) => `${value.toFixed(0)} ms`,
  ...(most !== undefined && { ratio: ['≤', most] }),
});

const VALUES = [
  row('time until the node of `agent -dev` is ready', 'dev', 'readyMs', 1),
  row('time of `node status`', 'disk', 'commandMs'),
  row('time of `node status`, with ACLs, TLS and a saved connection', 'secure', 'commandMs'),
  row('time of an empty Node.js program, and of `nomad version`', 'disk', 'emptyMs'),
];

export async function run(): Promise<string> {
  const second = process.env['STEPPE_BENCH_NODE'];
  const nodes = [process.execPath, ...(second ? [second] : [])];
  const ours = nodes.map((executable): Subject => ({ product: 'Steppe', executable, samples: [] }));
  const nomad: Subject = { product: 'Nomad', executable: programOnPath('nomad') ?? '', samples: [] };
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const setup of SETUPS) await measure(setup, hasNomad ? [...ours, nomad] : ours);
  }
  const tables = ours.map(({ executable, samples }, index) => {
    const version = describeNode(executable);
    const values = index === 0 ? VALUES : VALUES.map((each) => ({ ...each, name: `${version}: ${each.name}` }));
    return comparisonTable(values, samples, hasNomad ? nomad.samples : undefined);
  });
  const notes = [
    `Medians of ${ROUNDS} starts and ${ROUNDS * COMMAND_RUNS} commands. Agents have both roles, \`raw_exec\` as the only driver, and a data directory except with \`-dev\`.`,
    'Commands run without `NODE_EXTRA_CA_CERTS`, with which Node.js 20 parses all CAs before any program starts.',
    ...(hasNomad ? [] : [NO_NOMAD]),
  ];
  return [...tables, notes.join(' ')].join('\n\n');
}

/** Starts one agent of each subject in turn, and adds to their samples. */
async function measure(setup: Setup, subjects: readonly Subject[]): Promise<void> {
  const config = comparedConfiguration({ driver: 'raw_exec', driverConfig: 'enabled = true' });
  const runs = subjects.map(({ product, executable, samples }) => {
    const cluster = createComparedCluster(product, { isSecure: setup === 'secure' });
    const agent = cluster.add({ isDev: setup === 'dev', config, runner: product === 'Steppe' ? [executable] : [] });
    const record = (key: Sample['key'], value: number): void => void samples.push({ setup, key, value });
    return { product, executable, cluster, agent, record };
  });
  try {
    for (const { cluster, agent, record } of runs) {
      const begun = performance.now();
      await cluster.start();
      await eventually(async () => {
        const [node] = await agent.json<readonly { readonly Status: string }[]>('/v1/nodes');
        if (node?.Status !== 'ready') throw new Error(agent.program.output);
      });
      record('readyMs', performance.now() - begun);
    }
    if (setup === 'dev') return;
    await sleep(REST_MS);
    for (let turn = 0; turn < COMMAND_RUNS; turn += 1) {
      for (const { product, executable, cluster, agent, record } of runs) {
        const env = prepareConnection(product, agent, cluster.directory);
        const empty = join(cluster.directory, 'empty.mjs');
        writeFileSync(empty, '');
        const isOurs = product === 'Steppe';
        record('commandMs', timeProgram(executable, [...(isOurs ? [steppePath] : []), 'node', 'status'], env));
        record('emptyMs', timeProgram(executable, [isOurs ? empty : 'version'], env));
      }
    }
  } finally {
    await Promise.all(runs.map(({ cluster }) => cluster.stop('SIGTERM')));
  }
}

function timeProgram(executable: string, args: readonly string[], env: NodeJS.ProcessEnv): number {
  const begun = performance.now();
  execFileSync(executable, args, { env, stdio: 'pipe' });
  return performance.now() - begun;
}

/** @returns the whole environment of a command. Nomad has no saved connections, so it gets variables. */
function prepareConnection(product: Product, { url, ca, token }: BuiltAgent, home: string): NodeJS.ProcessEnv {
  if (ca === undefined) return { HOME: home, NOMAD_ADDR: url };
  const directory = join(home, '.config/steppe');
  const caCert = join(directory, 'ca.pem');
  if (mkdirSync(directory, { recursive: true }) !== undefined) {
    writeFileSync(caCert, ca);
    const connection = { address: url, caCert, tlsServerName: SERVER_NAME, token };
    writeFileSync(join(directory, 'connection.json'), JSON.stringify(connection));
  }
  return { HOME: home, ...(product === 'Nomad' && { NOMAD_ADDR: url, NOMAD_CACERT: caCert, NOMAD_TOKEN: token }) };
}
