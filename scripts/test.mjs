// `test.mjs PART... [FLAGS OF turbo run]` runs builds, static checks and tests, one part after the other, and prints their totals. The
// first failure ends the run, unless `--continue` is given. With `--summary`, it prints the totals of the parts' last runs instead.
// `--label=NAME` stores a run as `NAME-PART`. The part `areas` takes a commit as its next argument.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { suitesOf } from '../tooling/jest/tiers.mjs';
import { TIER_FLAGS } from '../tooling/jest/vm-modules.mjs';
import { listChanges } from './git-changes.mjs';
import { selectSystemTests } from './test-areas.mjs';
import { showProgress } from './test-progress.mjs';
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
  build: 'programs',
  checks: 'checks',
  unit: 'test:unit',
  docs: 'jest:docs',
  integration: 'jest:integration',
  system: 'jest:system',
  gate: 'jest:system',
  areas: 'jest:system',
  smoke: 'jest:smoke',
  isolation: 'jest:isolation',
};
const WITHOUT_TESTS = ['build', 'checks'];
/** The other parts have few, long files, and show all their output. */
const QUIET = new Set([...WITHOUT_TESTS, 'unit', 'docs', 'integration']);
const LOG_TAIL_LINES = 60;
/** The packages compile mostly one after the other, so the bundles for the tests use the core that this leaves idle. */
const BESIDE_CHECKS = ['//#programs'];
/** The gate installs only the tarballs of the apps and the merged libraries, and runs containers on one engine. */
const GATE_VARIABLES = { STEPPE_PACK_FLAGS: '--apps --merged', STEPPE_TEST_ENGINE: 'podman' };
const root = join(import.meta.dirname, '..');
const runs = join(root, '.turbo/runs');
const args = process.argv.slice(2);
const parts = args.filter((arg) => !arg.startsWith('-'));
const [since] = parts.includes('areas') ? parts.splice(parts.indexOf('areas') + 1, 1) : [];
const label = args.find((arg) => arg.startsWith('--label='))?.split('=')[1];
const flags = args.filter((arg) => arg.startsWith('-') && !arg.startsWith('--label=') && arg !== '--list');
const continues = flags.includes('--continue');
const reportName = (part) => (label === undefined ? part : `${label}-${part}`);

try {
  if (args.includes('--list')) process.stdout.write(parts.flatMap(listFiles).join(''));
  else {
    const entries = flags.includes('--summary')
      ? parts.flatMap((part) => loadReport(root, reportName(part)))
      : await runParts();
    const { text, ok } = summarize([...entries, ...missingPeers(entries, process.env)]);
    process.stdout.write(text);
    process.exitCode = ok ? 0 : 1;
  }
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}

function listFiles(part) {
  return selectSuites(part).flatMap(({ files }) => files.map((file) => `${file}\n`));
}

function selectSuites(part) {
  if (!Object.hasOwn(TURBO_TASKS, part)) {
    throw new Error(`"${part}" is not a tier. To run single files, use: npx jest ${part}`);
  }
  if (WITHOUT_TESTS.includes(part)) return [];
  if (part !== 'areas') return suitesOf(root, part);
  if (since === undefined) throw new Error('Name the commit to compare with: npm run test:areas -- COMMIT');
  const selected = selectSystemTests(root, listChanges(root, since));
  return suitesOf(root, 'system').map((suite) => ({
    ...suite,
    files: suite.files.filter((file) => selected.includes(file)),
  }));
}

async function runParts() {
  const plan = parts.map((part) => ({ part, suites: selectSuites(part) }));
  // No later summary may count an earlier run of a part that this one does not reach.
  for (const part of parts) saveReport(root, reportName(part), []);
  const entries = [];
  for (const { part, suites } of plan) {
    const report = await runPart(part, suites);
    if (label !== undefined)
      for (const entry of report) Object.assign(entry, { label, name: `${entry.name} (${label})` });
    saveReport(root, reportName(part), report);
    entries.push(...report);
    if (!continues && report.some(({ failed }) => failed > 0)) {
      process.stdout.write('\nA failure has ended the run. To run the remaining tests too, add: -- --continue\n');
      break;
    }
  }
  return entries;
}

async function runPart(part, suites) {
  const files = suites.flatMap((suite) => suite.files);
  if (part === 'areas' && files.length === 0) {
    process.stdout.write(`No system test concerns the changes since ${since}.\n`);
    return [];
  }
  clearResults(root, suites);
  const name = reportName(part);
  const logFile = join(root, '.cache/test-reports', `${name}.log`);
  const progress = QUIET.has(part) ? { name, fileCount: files.length, logFile } : undefined;
  const { code, tasks } = await runTurbo(TURBO_TASKS[part], progress, {
    ...((part === 'gate' || part === 'areas') && { STEPPE_SYSTEM_FILES: files.join(' ') }),
    ...(part === 'gate' && GATE_VARIABLES),
    // The compiler and the linter are Go programs, which then collect garbage less often.
    ...(WITHOUT_TESTS.includes(part) && { GOGC: '300' }),
    // This saves each package a worker. Unit tests start no processes that would inherit the flags.
    ...(part === 'unit' && { NODE_OPTIONS: [process.env.NODE_OPTIONS ?? '', ...TIER_FLAGS].join(' ') }),
  });
  const report = [];
  // A lint check counts as one test, and so does a failed build. A task that turbo has cancelled has no exit code.
  for (const { taskId, task, execution, logFile: taskLog } of tasks) {
    if (typeof execution?.exitCode !== 'number' || Object.values(TURBO_TASKS).includes(task)) continue;
    const passed = execution.exitCode === 0;
    if (!passed) report.push(checkEntry(taskId, false, taskLog ? readTail(join(root, taskLog)) : ''));
    else if (task.startsWith('lint:')) report.push(checkEntry(taskId, true));
  }
  report.push(...readResults(root, suites));
  const hasCause = report.some(({ failed, isMissing }) => failed > 0 && !isMissing);
  if (code !== 0 && !hasCause)
    report.push(checkEntry('turbo', false, `exited with an error although no test failed\n${readTail(logFile)}`));
  // Files that the failure has kept from running would only hide it.
  return hasCause && !continues ? report.filter(({ isMissing }) => !isMissing) : report;
}

function readTail(file) {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(-LOG_TAIL_LINES).join('\n') : '';
}

/** Returns the exit code and the tasks of turbo's run summary. */
async function runTurbo(task, progress, variables) {
  rmSync(runs, { recursive: true, force: true });
  const output = progress === undefined ? 'inherit' : 'pipe';
  const turbo = spawn('turbo', ['run', task, ...(task === 'checks' ? BESIDE_CHECKS : []), '--summarize', ...flags], {
    cwd: root,
    env: {
      ...process.env,
      ...variables,
      // With the commit in the bundles, every edit and commit would repeat all tests of built code.
      STEPPE_REVISION: '',
      TURBO_LOG_ORDER: 'stream',
      STEPPE_ON_FAILURE: continues ? 'continue' : 'stop',
      // Turbo hashes this variable, so it never replays the results of another Node.js.
      STEPPE_TEST_RUNTIME: `${process.version} ${process.platform} ${process.arch}`,
    },
    stdio: ['ignore', output, output],
  });
  if (progress !== undefined) showProgress(turbo, progress);
  const forward = (signal) => turbo.kill(signal);
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, forward);
  const [code] = await once(turbo, 'close');
  for (const signal of ['SIGTERM', 'SIGHUP']) process.off(signal, forward);
  const summaries = existsSync(runs) ? readdirSync(runs) : [];
  return { code, tasks: summaries.flatMap((name) => JSON.parse(readFileSync(join(runs, name), 'utf8')).tasks) };
}
