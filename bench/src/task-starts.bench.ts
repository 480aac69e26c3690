// Measures what the isolation and the artifacts of tasks cost: the time for short tasks, beside another build of Steppe.
import { steppePath } from '@steppe/test/kit';
import { createTempDirectory, MockServer, removeDirectory, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { prepareBaseline } from './baseline-build.js';
import { startComparedAgent, type ComparedAgent } from './compared-agents.js';
import { median, table } from './statistics.js';
import { runBatch, WITHIN_MS } from './task-jobs.js';

interface Case {
  readonly driver: string;
  readonly tasks: number;
  readonly rounds: number;
  /** Files in the artifact of each task; default: it has none. */
  readonly files?: number;
}

const CASES: readonly Case[] = [
  { driver: 'raw_exec', tasks: 200, rounds: 11 },
  { driver: 'raw_exec', tasks: 2_000, rounds: 1 },
  { driver: 'exec', tasks: 200, rounds: 5 },
  { driver: 'node', tasks: 50, rounds: 5 },
  { driver: 'raw_exec', tasks: 1, rounds: 21, files: 1 },
  { driver: 'raw_exec', tasks: 1, rounds: 11, files: 3_000 },
  { driver: 'raw_exec', tasks: 20, rounds: 5, files: 200 },
];
const WARM_UP_TASKS = 20;

/** @returns seconds, or `Infinity` after a timeout */
async function timeBatch(agent: ComparedAgent, name: string, tasks: number, more: object): Promise<number> {
  try {
    return tasks / (await runBatch(agent, name, 1, tasks, more)).finishedPerSecond;
  } catch (error) {
    if (String(error).includes('not all tasks are complete')) return Infinity;
    throw error;
  }
}

const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

const timeCell = (seconds: number): string =>
  seconds === Infinity ? `not within ${WITHIN_MS / 1_000} s` : `${seconds.toFixed(2)} s`;

/** Serves an archive of files of 8 kB until this process ends. @returns the fields of a task that downloads it */
async function serveArtifact(root: string, files: number): Promise<object> {
  const entries = Array.from({ length: files }, (_, n) => [`${n % 100}/${n}.js`, 'x'.repeat(8_000)] as const);
  const cwd = writeFiles(createTempDirectory(root), Object.fromEntries(entries));
  const archive = execFileSync('tar', ['-czf', '-', '.'], { cwd });
  const { raw, url } = await MockServer.start((_, reply) => reply.end(archive));
  raw.unref();
  return { Artifacts: [{ GetterSource: `${url}/files.tar.gz` }] };
}

/** @returns the median time of each build, in seconds */
async function measure({ driver, tasks, rounds, files }: Case, builds: readonly string[]): Promise<readonly number[]> {
  const root = createTempDirectory();
  // Without `run`, the driver watches what the module does while it loads.
  const module = join(writeFiles(root, { 'main.mjs': 'export default (context) => {};' }), 'main.mjs');
  const artifact = files === undefined ? {} : await serveArtifact(root, files);
  const more = driver === 'node' ? { Config: { module }, Resources: { CPU: 1, MemoryMB: 128 } } : artifact;
  const runs: { readonly agent: ComparedAgent; readonly seconds: number[] }[] = [];
  try {
    for (const main of builds) {
      const options = { directory: createTempDirectory(root), driver, main };
      const driverConfig =
        driver === 'raw_exec' ? 'enabled = true' : driver === 'node' ? 'allowed_isolation = ["process"]' : '';
      const agent = await startComparedAgent('Steppe', { ...options, driverConfig });
      runs.push({ agent, seconds: [] });
      await runBatch(agent, 'warm-up', 1, Math.min(tasks, WARM_UP_TASKS), more);
    }
    for (let round = 0; round < rounds; round += 1) {
      // Each build goes first in every other round.
      for (const { agent, seconds } of round % 2 === 0 ? runs : runs.toReversed()) {
        if (!seconds.includes(Infinity)) seconds.push(await timeBatch(agent, `round-${round}`, tasks, more));
      }
    }
    return runs.map(({ seconds }) => (seconds.includes(Infinity) ? Infinity : median(seconds)));
  } finally {
    await Promise.all(runs.map(({ agent }) => agent.stop()));
    removeDirectory(root);
  }
}

export async function run(): Promise<string> {
  const baseline = prepareBaseline();
  const rows: string[][] = [];
  for (const each of CASES.filter(({ driver }) => driver !== 'exec' || process.getuid?.() === 0)) {
    const [ours = 0, theirs = 0] = await measure(each, [steppePath, baseline.main]);
    const ratio = ours / theirs;
    const artifact = each.files === undefined ? '' : ` and an artifact of ${count(each.files, 'file')}`;
    const name = `${count(each.tasks, 'short task')} with \`${each.driver}\`${artifact}, median of ${each.rounds}`;
    rows.push([name, timeCell(ours), timeCell(theirs), ratio > 0 ? ratio.toFixed(2) : '']);
  }
  const method = `The baseline is the build of commit \`${baseline.commit}\`. Both agents have a data directory, and take turns.`;
  return `${table(['from registering until all have ended', 'Steppe', 'baseline', 'ratio'], rows)}\n\n${method}`;
}
