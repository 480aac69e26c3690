import { afterAll, expect, test } from '@jest/globals';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { spawnHelper } from './spawn-helper.js';

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'steppe-helper-')));
afterAll(() => rmSync(directory, { recursive: true }));

test('a helper has its title and directory before its code runs, and none of our variables', async () => {
  const program = join(directory, 'helper.cjs');
  writeFileSync(
    program,
    'console.log(JSON.stringify([process.argv0, process.cwd(), process.argv.slice(2), process.env.PATH]))',
  );
  const { stdout } = spawnHelper({ title: 'steppe-helper', nodeFlags: [], program, directory });
  expect(await json(stdout)).toEqual(['steppe-helper', directory, [directory], null]);
});
