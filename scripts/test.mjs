// `test.mjs PART... [FLAGS OF turbo run]` runs the static checks and test tiers in one turbo process, and prints their totals.
// With `--summary`, it prints the totals of their last runs instead. `--label=NAME` stores a run as `NAME-PART`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { suitesOf } from '../tooling/jest/tiers.mjs';
import {
  checkEntry,
  clearResults,
  loadReport,
  missingPeers,
  readResults,
  saveReport,
  summarize,
} from './test-reports.mjs';

const TURBO_TASKS = {
  checks: 'checks',
  unit: 'test:unit',
  integration: 'jest:integration',
  system: 'jest:system',
  smoke: 'jest:smoke',
};
const root = join(import.meta.dirname, '..');
const runs = join(root, '.turbo/runs');
const args = process.argv.slice(2);
const parts = args.filter((arg) => !arg.startsWith('-'));
const label = args.find((arg) => arg.startsWith('--label='))?.split('=')[1];
const flags = args.filter((arg) => arg.startsWith('-') && !arg.startsWith('--label='));
const reportName = (part) => (label === undefined ? part : `${label}-${part}`);

if (!flags.includes('--summary')) await runParts();
const entries = parts.flatMap((part) => loadReport(root, reportName(part)));
const { text, ok } = summarize([...entries, ...missingPeers(entries, process.env)]);
process.stdout.write(text);
process.exitCode = ok ? 0 : 1;

async function runParts() {
  const unknown = parts.find((part) => !Object.hasOwn(TURBO_TASKS, part));
  if (unknown !== undefined) {
    process.stderr.write(`"${unknown}" is not a tier. To run single files, use: npx jest ${unknown}\n`);
    process.exit(1);
  }
  const suites = parts.map((part) => (part === 'checks' ? [] : suitesOf(root, part)));
  clearResults(root, suites.flat());
  const { code, tasks } = await runTurbo();
  const reports = suites.map((some) => readResults(root, some));
  // A lint check counts as one test, and so does a failed build.
  for (const { taskId, task, execution } of tasks) {
    if (!execution || Object.values(TURBO_TASKS).includes(task)) continue;
    const passed = execution.exitCode === 0;
    if (!passed || task.startsWith('lint:')) reports[0].push(checkEntry(taskId, passed));
  }
  if (code !== 0 && reports.flat().every(({ failed }) => failed === 0)) {
    reports[0].push(checkEntry('turbo', false, 'exited with an error although all tests passed'));
  }
  if (label !== undefined) for (const entry of reports.flat()) entry.name += ` (${label})`;
  for (const [index, part] of parts.entries()) saveReport(root, reportName(part), reports[index]);
}

/** Continues after a failure, so that one run shows every problem. Returns the exit code and the tasks of turbo's run summary. */
async function runTurbo() {
  rmSync(runs, { recursive: true, force: true });
  const turbo = spawn(
    'turbo',
    ['run', ...parts.map((part) => TURBO_TASKS[part]), '--continue', '--summarize', ...flags],
    {
      cwd: root,
      // Turbo hashes this variable, so it never replays the results of another Node.js.
      env: { ...process.env, STEPPE_TEST_RUNTIME: `${process.version} ${process.platform} ${process.arch}` },
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  );
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => turbo.kill(signal));
  const [code] = await once(turbo, 'exit');
  const summaries = existsSync(runs) ? readdirSync(runs) : [];
  return { code, tasks: summaries.flatMap((name) => JSON.parse(readFileSync(join(runs, name), 'utf8')).tasks) };
}
