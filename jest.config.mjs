// The configuration of all tests. Each package names this file in the `jest` field of its manifest.
import { join, sep } from 'node:path';
import { testPattern, workspaceDirectories } from './scripts/test-tiers.mjs';
import { ensureVmModules } from './tooling/jest/vm-modules.mjs';

await ensureVmModules();

// Agents under test must not find the container engine of this machine. Tests of containers start their own.
process.env.DOCKER_HOST = 'unix:///nonexistent/docker.sock';
process.env.CONTAINER_HOST = 'unix:///nonexistent/podman.sock';

const root = import.meta.dirname;
const all = workspaceDirectories(root);
const current = all.find((directory) => (process.cwd() + sep).startsWith(join(root, directory, sep)));

export default {
  roots: (current === undefined ? all : [current]).map((directory) => `<rootDir>/${directory}/src`),
  testRegex: testPattern(process.env.STEPPE_TEST_TIER),
  cacheDirectory: '<rootDir>/.cache/jest',
  testEnvironment: '<rootDir>/tooling/jest/environment.mjs',
  testEnvironmentOptions: { customExportConditions: ['@steppe/source', 'node', 'node-addons'] },
  testSequencer: '<rootDir>/tooling/jest/sequencer.mjs',
  setupFilesAfterEnv: ['<rootDir>/tooling/jest/setup.mjs'],
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.c?ts$': '<rootDir>/tooling/jest/transformer.mjs' },
  moduleNameMapper: {
    '^fast-check$': '<rootDir>/tooling/jest/seeded-fast-check.mjs',
    '^(\\.{1,2}/.*)\\.js$': '$1',
    '^(\\.{1,2}/.*)\\.cjs$': ['$1.cts', '$1.cjs'],
  },
  testTimeout: 300_000,
};
