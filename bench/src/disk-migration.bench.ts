// Measures how long an ephemeral disk takes from one node to another, beside Nomad and a pipe of two `tar` programs.
import { createTempDirectory, eventually, removeDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { median, table } from './statistics.js';

interface Case {
  readonly name: string;
  readonly files: number;
  readonly fileBytes: number;
}

const MIB = 1024 ** 2;
const CASES: readonly Case[] = [
  { name: 'one file of 100 MiB', files: 1, fileBytes: 100 * MIB },
  { name: 'one file of 1,000 MiB', files: 1, fileBytes: 1_000 * MIB },
  { name: '5,000 files of 4 KiB', files: 5_000, fileBytes: 4096 },
  { name: '50,000 files of 4 KiB', files: 50_000, fileBytes: 4096 },
];
const ROUNDS = 3;
const WITHIN_MS = 300_000;
const POLL_MS = 10;

interface Node {
  readonly name: string;
  readonly agent: ComparedAgent;
  readonly allocations: string;
}

interface Migration {
  readonly seconds: number;
  /** The longest that a node took to answer meanwhile. */
  readonly slowestMs: number;
}

function fill(directory: string, { files, fileBytes }: Case): void {
  const block = randomBytes(Math.min(fileBytes, MIB));
  for (let i = 0; i < files; i += 1) {
    const parent = join(directory, `${Math.floor(i / 500)}`);
    mkdirSync(parent, { recursive: true });
    for (let size = 0; size < fileBytes; size += block.length) appendFileSync(join(parent, `${i}`), block);
  }
  execFileSync('sync', ['-f', directory]);
}

function requireComplete(directory: string, { name, files, fileBytes }: Case): void {
  const entries = readdirSync(directory, { recursive: true }).map((path) => statSync(join(directory, String(path))));
  const complete = entries.filter((stats) => stats.isFile() && stats.size === fileBytes);
  if (complete.length !== files) throw new Error(`only ${complete.length} of ${name} arrived`);
}

/** Moves the job to a node. Its task writes the path of its shared directory to `started`. */
async function moveTo(url: string, job: string, { name }: Node, started: string): Promise<void> {
  const args = ['-c', `echo $NOMAD_ALLOC_DIR >${started}; exec sleep 3600`];
  const group = {
    Name: 'g',
    EphemeralDisk: { Sticky: true, Migrate: true },
    Update: { MaxParallel: 0 },
    Tasks: [{ Name: 't', Driver: 'raw_exec', Config: { command: '/bin/sh', args } }],
  };
  const Constraints = [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: name }];
  writeFileSync(started, '');
  const body = JSON.stringify({ Job: { ID: job, Constraints, TaskGroups: [group] } });
  const reply = await fetch(`${url}/v1/jobs`, { method: 'PUT', body });
  if (!reply.ok) throw new Error(await reply.text());
}

/** @returns the data directory of the task that has started, and the slowest answer of the nodes until then */
async function awaitStart(started: string, nodes: readonly Node[]): Promise<readonly [string, number]> {
  let slowestMs = 0;
  for (const deadline = performance.now() + WITHIN_MS; performance.now() < deadline; await setTimeout(POLL_MS)) {
    const shared = readFileSync(started, 'utf8').trim();
    if (shared !== '') return [join(shared, 'data'), slowestMs];
    for (const { agent } of nodes) {
      const askedMs = performance.now();
      await (await fetch(`${agent.url}/v1/agent/health`)).text();
      slowestMs = Math.max(slowestMs, performance.now() - askedMs);
    }
  }
  throw new Error('the task did not start');
}

async function migrate(url: string, nodes: readonly [Node, Node], root: string, each: Case): Promise<Migration> {
  const [job, started] = [`disk-${CASES.indexOf(each)}`, join(root, 'started')];
  await moveTo(url, job, nodes[0], started);
  fill((await awaitStart(started, nodes))[0], each);
  const rounds: Migration[] = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    const begunMs = performance.now();
    await moveTo(url, job, nodes[round % 2] as Node, started);
    const [data, slowestMs] = await awaitStart(started, nodes);
    rounds.push({ seconds: (performance.now() - begunMs) / 1_000, slowestMs });
    requireComplete(data, each);
    execFileSync('sync', ['-f', data]);
  }
  await fetch(`${url}/v1/job/${job}`, { method: 'DELETE' });
  await eventually(WITHIN_MS, async () => {
    for (const { agent } of nodes) await (await fetch(`${agent.url}/v1/client/gc`)).text();
    const left = nodes.flatMap(({ allocations }) => readdirSync(allocations)).filter((name) => !name.startsWith('.'));
    if (left.length > 0) throw new Error(`allocations are left: ${left.join(' ')}`);
  });
  return {
    seconds: median(rounds.map(({ seconds }) => seconds)),
    slowestMs: median(rounds.map(({ slowestMs }) => slowestMs)),
  };
}

const peakMib = ({ pid }: ComparedAgent): number =>
  Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;

async function measure(product: Product, root: string): Promise<readonly (Migration & { peakMib: number })[]> {
  const agents: ComparedAgent[] = [];
  const start = async (name: string, server?: ComparedAgent): Promise<Node> => {
    const directory = createTempDirectory(root);
    const allocations = join(directory, 'allocations');
    const node = { name, allocations, ...(server && { server: new URL(server.url).hostname }) };
    const agent = await startComparedAgent(product, {
      directory,
      driver: 'raw_exec',
      driverConfig: 'enabled = true',
      node,
    });
    agents.push(agent);
    return { name, agent, allocations };
  };
  try {
    const { agent: server } = await start('server');
    const nodes = [await start('a', server), await start('b', server)] as const;
    const results = [];
    for (const each of CASES) {
      results.push({ ...(await migrate(server.url, nodes, root, each)), peakMib: Math.max(...agents.map(peakMib)) });
    }
    return results;
  } finally {
    await Promise.all(agents.map((agent) => agent.stop()));
  }
}

function timeTar(root: string, each: Case): number {
  const source = createTempDirectory(root);
  fill(source, each);
  const rounds = Array.from({ length: ROUNDS }, () => {
    const target = createTempDirectory(root);
    const begunMs = performance.now();
    execFileSync('sh', ['-c', 'tar -C "$0" -c . | tar -C "$1" -x && sync -f "$1"', source, target]);
    const seconds = (performance.now() - begunMs) / 1_000;
    removeDirectory(target);
    return seconds;
  });
  removeDirectory(source);
  return median(rounds);
}

export async function run(): Promise<string> {
  const root = createTempDirectory();
  try {
    const ours = await measure('Steppe', root);
    const theirs = hasNomad ? await measure('Nomad', root) : [];
    const time = (seconds?: number): string => (seconds === undefined ? '' : `${seconds.toFixed(2)} s`);
    const rows = CASES.map((each, i) => [
      each.name,
      time(ours[i]?.seconds),
      time(theirs[i]?.seconds),
      time(timeTar(root, each)),
      `${ours[i]?.slowestMs.toFixed(0)} ms`,
      `${ours[i]?.peakMib.toFixed(0)} MiB`,
    ]);
    const head = [
      'disk',
      'Steppe',
      'Nomad',
      '`tar` to `tar`',
      "slowest answer of Steppe's nodes",
      'peak memory of an agent',
    ];
    const method =
      `Time from an update of the job until its task runs on the other node, median of ${ROUNDS}. ` +
      'Steppe relays the data through a server and flushes it to the device, as the `tar` baseline does; Nomad does neither.';
    return [table(head, rows), method, ...(hasNomad ? [] : [NO_NOMAD])].join('\n\n');
  } finally {
    removeDirectory(root);
  }
}
