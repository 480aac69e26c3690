// The configuration of all tests. Each package names this file in the `jest` field of its manifest.
import { existsSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import vm from 'node:vm';
import { createProject, createProjectsFor, packageOf, prepareEnvironment } from './tooling/jest/projects.mjs';
import { listTests, resultsFile, tierOf, workspaceDirectories } from './tooling/jest/tiers.mjs';
import { ensureVmModules, TIER_FLAGS } from './tooling/jest/vm-modules.mjs';

const tier = process.env.STEPPE_TEST_TIER;
/** Turbo has brought the prebundled packages up to date before it starts a task. */
const isUnderTurbo = process.env.TURBO_HASH !== undefined;
const isTurboTask = tier !== undefined && isUnderTurbo;

// Jest's workers inherit these flags.
if (isTurboTask) process.execArgv.push(...TIER_FLAGS);
else await ensureVmModules();
prepareEnvironment();

const rootDir = import.meta.dirname;
const workspace = workspaceDirectories(rootDir);
const current = workspace.find((directory) => (process.cwd() + sep).startsWith(join(rootDir, directory, sep)));
const directories = current === undefined ? workspace : [current];

function configureTier() {
  // `scripts/test.mjs` may have selected a part of the system tier.
  const files = tier === 'system' ? process.env.STEPPE_SYSTEM_FILES?.split(' ') : undefined;
  return {
    projects: directories.map((directory) => createProject(directory, tier, { files })),
    // Turbo runs the unit tests of several packages at once. Other tests mostly wait, so four of them can share two cores.
    // On macOS, they would compete for the ports of its one loopback address.
    maxWorkers: tier === 'unit' || tier === 'docs' || process.platform === 'darwin' ? 1 : 4,
    // Node.js never frees the modules of a test file. The limit also makes Jest use a worker when there is only one, which it needs
    // unless its own process has the flags.
    ...((tier !== 'unit' || vm.SourceTextModule === undefined) && { workerIdleMemoryLimit: '768MB' }),
    passWithNoTests: true,
    reporters: ['default', ['<rootDir>/tooling/jest/results-reporter.mjs', { file: resolve(resultsFile(tier)) }]],
  };
}

function configurePlainRun() {
  const files = readNamedFiles() ?? directories.flatMap((directory) => listTests(rootDir, directory));
  return { projects: createProjectsFor(files), ...(files.length > 1 && { workerIdleMemoryLimit: '768MB' }) };
}

/** @returns {string[] | undefined} the test files on the command line, unless it has other patterns too */
function readNamedFiles() {
  const args = process.argv.slice(2);
  const files = args
    .filter((arg, index) => !arg.startsWith('-') && !['-t', '--testNamePattern'].includes(args[index - 1]))
    .map((arg) => relative(rootDir, resolve(arg)).replaceAll(sep, '/'));
  const isTest = (file) => tierOf(file) && workspace.includes(packageOf(file)) && existsSync(join(rootDir, file));
  return files.length > 0 && files.every(isTest) ? files : undefined;
}

export default {
  rootDir,
  ...(tier === undefined ? configurePlainRun() : configureTier()),
  ...(!isUnderTurbo && { globalSetup: '<rootDir>/tooling/jest/refresh-bundles.mjs' }),
  // In a package, the report leaves out the packages that it imports.
  collectCoverageFrom: current === undefined ? [] : [`${current}/src/**/*.ts`],
  testSequencer: '<rootDir>/tooling/jest/sequencer.mjs',
};
