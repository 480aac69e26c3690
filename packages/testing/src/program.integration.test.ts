import { beforeAll, expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Program } from './program.js';
import { createTempDirectory } from './temp-directory.js';

let directory: string;
beforeAll(() => {
  directory = createTempDirectory();
});

function program(source: string, args: readonly string[] = [], environment = {}): Program {
  const file = join(directory, `${Math.random()}.mjs`);
  writeFileSync(file, source);
  return new Program(file, args, { environment });
}

test('collects output and the exit code', async () => {
  const source = `console.log(process.argv[2], process.env.GREETING); console.error('oh'); process.exitCode = 3;`;
  const run = program(source, ['hello'], { GREETING: 'world' });
  await run.waitFor('world');
  expect(await run.exit).toBe(3);
  expect([run.stdout, run.stderr]).toEqual(['hello world\n', 'oh\n']);
});

test('waiting for text that is never written fails when the process ends, and reports its output', async () => {
  const run = program(`console.log('something else')`);
  await expect(run.waitFor('never')).rejects.toThrow(/ended \(0\) without writing never:\nsomething else/);
});

test('sends signals to the process', async () => {
  const run = program(`process.on('SIGTERM', () => process.exit(7)); setInterval(() => 0, 1e6); console.log('ready')`);
  await run.waitFor('ready');
  run.kill('SIGTERM');
  expect(await run.exit).toBe(7);
  const unhandled = program(`setInterval(() => 0, 1e6); console.log('ready')`);
  await unhandled.waitFor('ready');
  unhandled.kill('SIGKILL');
  expect(await unhandled.exit).toBeUndefined();
});
