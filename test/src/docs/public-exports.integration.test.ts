import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

test('public entries export only what the docs show or need', async () => {
  const program = new Program(join(root, 'test/dist/compatibility/print-unneeded.js'), []);
  expect([await program.exit, program.output]).toEqual([0, '']);
});
