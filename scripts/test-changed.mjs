// `npm run test:changed`: runs the unit and integration tests that a change can affect. The most relevant files run first, and
// without `--all`, the run leaves out those that do not fit into two minutes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { ImportGraph } from '../tooling/import-graph.mjs';
import { tierOf } from '../tooling/jest/tiers.mjs';
import { TIER_FLAGS } from '../tooling/jest/vm-modules.mjs';
import { selectAffectedTests } from './affected-tests.mjs';
import { listChanges, readCommitted } from './git-changes.mjs';

const USAGE = 'Usage: npm run test:changed -- [--all] [--list] [COMMIT]';
/** No file starts later than this, which leaves time for the running ones to end. */
const BUDGET_MS = 100_000;
/** Unit tests leave the rest of the budget to the build and the integration tests, if there are any. */
const UNIT_BUDGET_MS = 35_000;
/** The nearest integration tests run even if the build has used up the budget. */
const MIN_STAGE_MS = 20_000;
const root = join(import.meta.dirname, '..');
const resultsFile = join(root, '.cache/changed-results.json');

try {
  const { values, positionals } = parseArgs({
    options: { all: { type: 'boolean' }, list: { type: 'boolean' } },
    allowPositionals: true,
  });
  if (positionals.length > 1) throw new Error('Name at most one commit.');
  const [commit = 'HEAD'] = positionals;
  const changes = listChanges(root, commit);
  const files = selectAffectedTests(new ImportGraph(root), changes, (path) => readCommitted(root, commit, path));
  if (values.list) process.stdout.write(files.map((file) => `${file}\n`).join(''));
  else if (files.length === 0) console.log(`No unit or integration test depends on the changes since ${commit}.`);
  else process.exitCode = runStages(files, values.all === true) ? 0 : 1;
} catch (error) {
  console.error(`${error.message}\n${USAGE}`);
  process.exitCode = 1;
}

/** @returns {boolean} whether all files that ran have passed */
function runStages(files, isUnlimited) {
  const [unit, integration] = ['unit', 'integration'].map((tier) => files.filter((file) => tierOf(file) === tier));
  console.log(`The change can affect ${unit.length} unit and ${integration.length} integration test files.`);
  const deadline = (budgetMs) =>
    isUnlimited ? Number.POSITIVE_INFINITY : Math.max(performance.timeOrigin + budgetMs, Date.now() + MIN_STAGE_MS);
  let passed = 0;
  for (const stage of [unit, integration].filter(({ length }) => length > 0)) {
    if (stage === integration && !buildPrograms()) return false;
    const isLast = stage === integration || integration.length === 0;
    const { success, fileCount } = runJest(stage, deadline(isLast ? BUDGET_MS : UNIT_BUDGET_MS));
    if (!success) return false;
    passed += fileCount;
  }
  console.log(
    passed === files.length
      ? `\nAll ${files.length} affected files passed.`
      : `\n${passed} of ${files.length} affected files passed. The others are further from the change, and did not run for lack of time. To run all, add: -- --all`,
  );
  return true;
}

/** Integration tests start the bundled apps and compiled programs. */
function buildPrograms() {
  console.log('\nBuilding what the integration tests start …');
  const { status, stdout, stderr } = spawnSync('turbo', ['run', 'programs', '--output-logs=errors-only'], {
    cwd: root,
    // These are the values of `npm test`, so that both share their builds.
    env: { ...process.env, STEPPE_REVISION: '', GOGC: '300' },
    encoding: 'utf8',
  });
  if (status !== 0) console.error(`${stdout}${stderr}`);
  return status === 0;
}

/** @returns {{ success: boolean, fileCount: number }} */
function runJest(files, deadline) {
  mkdirSync(dirname(resultsFile), { recursive: true });
  rmSync(resultsFile, { force: true });
  // On macOS, integration tests would compete for the ports of its one loopback address.
  const workers = process.platform === 'darwin' && tierOf(files[0]) !== 'unit' ? 1 : availableParallelism();
  const flags = [`--maxWorkers=${workers}`, '--json', `--outputFile=${resultsFile}`, '--runTestsByPath'];
  const jest = [...TIER_FLAGS, 'node_modules/jest/bin/jest.js', ...flags, ...files.map((file) => join(root, file))];
  const env = { ...process.env, STEPPE_TEST_DEADLINE: String(deadline), STEPPE_ON_FAILURE: 'stop' };
  const { status } = spawnSync(process.execPath, jest, { cwd: root, env, stdio: ['ignore', 'inherit', 'inherit'] });
  if (status !== 0 || !existsSync(resultsFile)) return { success: false, fileCount: 0 };
  return { success: true, fileCount: JSON.parse(readFileSync(resultsFile, 'utf8')).testResults.length };
}
