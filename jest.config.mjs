// The configuration of all tests. Each package names this file in the `jest` field of its manifest.
import { basename, join, resolve, sep } from 'node:path';
import vm from 'node:vm';
import { patternOfFiles, resultsFile, testPattern, workspaceDirectories } from './tooling/jest/tiers.mjs';
import { ensureVmModules, TIER_FLAGS } from './tooling/jest/vm-modules.mjs';

const tier = process.env.STEPPE_TEST_TIER;
/** The part of the system tier that `scripts/test.mjs` has selected. */
const selected = tier === 'system' ? process.env.STEPPE_SYSTEM_FILES?.split(' ') : undefined;
/** Only turbo guarantees that the prebundled packages are up to date. */
const isTurboTask = tier !== undefined && process.env.TURBO_HASH !== undefined;

// Jest's workers inherit these flags.
if (isTurboTask) process.execArgv.push(...TIER_FLAGS);
else await ensureVmModules();

// Agents under test must not find the container engine of this machine. Tests of containers start their own.
process.env.DOCKER_HOST = 'unix:///nonexistent/docker.sock';
process.env.CONTAINER_HOST = 'unix:///nonexistent/podman.sock';
// Test files share some data, which must not outlast an edit of the sources.
process.env.JEST_RUN_ID = crypto.randomUUID();
// pnpm's launcher sets this, which would let programs under test load packages that they have not installed.
delete process.env.NODE_PATH;

const rootDir = import.meta.dirname;
const workspace = workspaceDirectories(rootDir);
const current = workspace.find((directory) => (process.cwd() + sep).startsWith(join(rootDir, directory, sep)));
const directories = current === undefined ? workspace : [current];

/** Loads every package from its sources, so that nothing has to be built after an edit. */
const sourceProject = {
  rootDir,
  roots: directories.map((directory) => `<rootDir>/${directory}/src`),
  testRegex: selected === undefined ? testPattern(tier) : patternOfFiles(selected),
  cacheDirectory: '<rootDir>/.cache/jest',
  runner: '<rootDir>/tooling/jest/runner.mjs',
  testRunner: '<rootDir>/tooling/jest/timed-circus.mjs',
  testEnvironment: '<rootDir>/tooling/jest/environment.mjs',
  testEnvironmentOptions: { customExportConditions: ['@steppe/source', 'node', 'node-addons'] },
  setupFilesAfterEnv: ['<rootDir>/tooling/jest/setup.mjs'],
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.c?ts$': '<rootDir>/tooling/jest/transformer.mjs' },
  moduleNameMapper: {
    '^fast-check$': '<rootDir>/tooling/jest/seeded-fast-check.mjs',
    ...(tier === 'integration' && { '/programs/ingress-controller$': '<rootDir>/tooling/jest/empty-program.mjs' }),
    '^(\\.{1,2}/.*)\\.js$': '$1',
    '^(\\.{1,2}/.*)\\.cjs$': ['$1.cts', '$1.cjs'],
  },
};

const bundlePaths = (entry) =>
  ['packages', 'apps'].map((parent) => `<rootDir>/${parent}/$1/.cache/prebundled/${entry}.mjs`);

/** Loads one package from its sources, and the others from the bundles of `tooling/jest/prebundle.mjs`. */
function prebundledProject(directory) {
  const other = `^@steppe/(?!${basename(directory)}(?:/|$))([\\w-]+)`;
  return {
    ...sourceProject,
    id: basename(directory),
    roots: [`<rootDir>/${directory}/src`],
    ...(['unit', 'integration', 'docs'].includes(tier) && { runtime: '<rootDir>/tooling/jest/sharing-runtime.mjs' }),
    moduleNameMapper: {
      ...sourceProject.moduleNameMapper,
      [`${other}$`]: bundlePaths('index'),
      [`${other}/([\\w-]+)$`]: bundlePaths('$2'),
      [`${other}/(?!programs/)([\\w-]+)/([\\w-]+)$`]: bundlePaths('$2.$3'),
      '^inversify$': '<rootDir>/.cache/prebundled/inversify.mjs',
    },
  };
}

const wholeTier = {
  projects: directories.map(prebundledProject),
  // Turbo runs the unit tests of several packages at once. Other tests mostly wait, so four of them can share two cores.
  // On macOS, they would compete for the ports of its one loopback address.
  maxWorkers: tier === 'unit' || tier === 'docs' || process.platform === 'darwin' ? 1 : 4,
  // Node.js never frees the modules of a test file. The limit also makes Jest use a worker when there is only one, which it needs
  // unless its own process has the flags.
  ...((tier !== 'unit' || vm.SourceTextModule === undefined) && { workerIdleMemoryLimit: '768MB' }),
  passWithNoTests: true,
  reporters: ['default', ['<rootDir>/tooling/jest/results-reporter.mjs', { file: resolve(resultsFile(tier)) }]],
};

export default {
  ...(isTurboTask ? wholeTier : sourceProject),
  // In a package, the report leaves out the packages that it imports.
  collectCoverageFrom: current === undefined ? [] : [`${current}/src/**/*.ts`],
  testSequencer: '<rootDir>/tooling/jest/sequencer.mjs',
};
