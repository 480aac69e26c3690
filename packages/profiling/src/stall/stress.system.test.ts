import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { bundleProgram } from '../testing/bundle-program.js';

const { STEPPE_TEST_NODE: NODE = process.execPath, FUZZ_SEED = '1', STEPPE_TEST_STRESS_RUNS = '4' } = process.env;
const SEEDS = Array.from({ length: Number(STEPPE_TEST_STRESS_RUNS) }, (_, i) => Number(FUZZ_SEED) + i);
const SECONDS = 6;
/** A program that has not ended by then is frozen. */
const LIMIT_MS = 90_000;

let program: string;

beforeAll(async () => {
  program = await bundleProgram('stress-program', createTempDirectory());
});

test.each(SEEDS)('no mix of stalls, captures and threads freezes or aborts a program: seed %d', (seed) => {
  const options = { encoding: 'utf8', timeout: LIMIT_MS, killSignal: 'SIGKILL' } as const;
  const { status, signal, stdout, stderr } = spawnSync(
    NODE,
    ['--expose-gc', program, `${seed}`, `${SECONDS}`],
    options,
  );
  const failure = status === 0 ? '' : `${signal ?? status} after ${stdout.split('\n').slice(-20).join(' ')}\n${stderr}`;
  expect(failure).toBe('');
  expect(stdout).not.toBe('');
});
