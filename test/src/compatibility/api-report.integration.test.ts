import { expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const directory = join(root, 'test/api-report');

/** `UPDATE_DOCS=1` writes the report before it compares it. */
test('test/api-report has the declarations of every public entry', async () => {
  const program = new Program(join(root, 'test/dist/compatibility/print-reports.js'), [root]);
  expect([await program.exit, program.stderr]).toEqual([0, '']);
  const reports = JSON.parse(program.stdout) as Readonly<Record<string, string>>;
  if (process.env['UPDATE_DOCS'] === '1') {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
    for (const [file, text] of Object.entries(reports)) writeFileSync(join(directory, file), text);
  }
  expect(readdirSync(directory).toSorted()).toEqual(Object.keys(reports).toSorted());
  for (const [file, text] of Object.entries(reports)) expect(readFileSync(join(directory, file), 'utf8')).toBe(text);
}, 300_000);
