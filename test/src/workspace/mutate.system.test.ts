import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

const SAMPLE = 'test/src/workspace/mutation-sample/retention.ts';

test('a mutation run tells killed mutants from survivors and from code that no test runs', async () => {
  const run = new Program(join(root, 'scripts/mutate.mjs'), ['--workers=1', `${SAMPLE}:2,5,9`], { cwd: root });
  await run.exit;
  expect(run.stdout.trim().split(/\n+/)).toEqual([
    'No test fails with these mutants:',
    `${SAMPLE}:5  copies > LIMITS.copies  →  copies >= LIMITS.copies`,
    'None of the selected tests runs these lines:',
    `${SAMPLE}:9`,
    '8 mutants: 4 killed, 0 timed out, 1 survived, 3 not covered',
  ]);
});
