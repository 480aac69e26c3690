import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expectGenerated } from '../docs/expect-generated.js';
import { root } from '../workspace/workspace-dirs.js';

const DIRECTORY = 'test/api-report';

test('test/api-report has the declarations of every public entry', async () => {
  const program = new Program(join(root, 'test/dist/compatibility/print-reports.js'), [root]);
  expect([await program.exit, program.stderr]).toEqual([0, '']);
  const reports = JSON.parse(program.stdout) as Readonly<Record<string, string>>;
  for (const file of new Set([...Object.keys(reports), ...readdirSync(join(root, DIRECTORY))])) {
    expectGenerated(`${DIRECTORY}/${file}`, reports[file]);
  }
}, 300_000);
