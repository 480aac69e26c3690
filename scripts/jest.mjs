// Runs Jest for the package in the current directory: the tier in `STEPPE_TEST_TIER`, or all tiers. Passes its arguments on.
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { createTestKeys } from './test-keys.mjs';
import { bundleTestLibraries } from './test-libraries.mjs';
import { RESULTS_FILE } from './test-reports.mjs';

const jest = fileURLToPath(new URL('../node_modules/jest/bin/jest.js', import.meta.url));
/** Agents under test must not find the container engine of this machine. Tests of containers start their own. */
const NO_ENGINES = {
  DOCKER_HOST: 'unix:///nonexistent/docker.sock',
  CONTAINER_HOST: 'unix:///nonexistent/podman.sock',
};
mkdirSync('.cache', { recursive: true });
createTestKeys();
await bundleTestLibraries();
const { status } = spawnSync(
  process.execPath,
  [
    '--experimental-vm-modules',
    '--no-warnings=ExperimentalWarning',
    // Tests create many short-lived objects, which cost less to collect in larger batches.
    '--max-semi-space-size=32',
    // Each test file runs its own copy of the code, and most of it not for long enough to be worth optimizing. Default: 135168.
    '--interrupt-budget=500000',
    jest,
    '--passWithNoTests=false',
    '--json',
    `--outputFile=${RESULTS_FILE}`,
    ...process.argv.slice(2),
  ],
  { stdio: ['ignore', 'ignore', 'inherit'], env: { ...process.env, ...NO_ENGINES } },
);
process.exit(status ?? 1);
