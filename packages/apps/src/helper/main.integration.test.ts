import { expect, test } from '@jest/globals';
import { createTempDirectory, Program, writeFiles } from '@steppe/testing';
import { fileURLToPath } from 'node:url';

const HELPER = fileURLToPath(new URL('../../dist/helper/main.js', import.meta.url));
const scripts = {
  prea: 'echo before',
  a: 'echo $npm_lifecycle_event',
  posta: 'echo after',
  preb: 'exit 4',
  b: 'echo b',
};
const cwd = writeFiles(createTempDirectory(), { 'package.json': JSON.stringify({ scripts }), 'volume/file': 'kept' });
const environment = {
  NOMAD_TASK_DIR: cwd,
  NOMAD_ALLOC_DIR: cwd,
  NOMAD_SECRETS_DIR: cwd,
  STEPPE_APP_LINKS: JSON.stringify({ 'app/files': `${cwd}/volume` }),
};
const start = (...args: readonly string[]): Program => new Program(HELPER, args, { cwd, environment });

test.each([
  ['cat app/files/file; exit %24((1 + 2))', 3, 'kept'],
  ['kill -9 %24%24', 137, ''],
  [`npm run a -- "it's;"`, 0, "before\na it's;\nafter\n"],
  ['yarn b', 4, ''],
  ['npm run --if-present c', 0, ''],
  ['npx a', 127, ''],
])('the line %j exits with %i', async (line, code, output) => {
  const program = start('shell', line);
  expect([await program.exit, program.stdout]).toEqual([code, output]);
});

test('a one-off command is a line only if it is one word', async () => {
  const task = start('hold');
  const commands = [start('run', 'echo a; exit 3'), start('run', 'echo', 'a; exit 3')];
  const codes = await Promise.all(commands.map(({ exit }) => exit)).finally(() => task.kill('SIGKILL'));
  expect([codes, commands.map(({ stdout }) => stdout)]).toEqual([
    [3, 0],
    ['a\n', 'a; exit 3\n'],
  ]);
});

test('a command gets its time to stop, although its shell ends at once', async () => {
  // It ends its shell, does some work, and then looks for the helper.
  const script = `process.kill(process.ppid);
    require('child_process').execFileSync(process.execPath, ['-e', '']);
    console.log(process.kill(Number(process.argv[2]), 0));`;
  const directory = writeFiles(createTempDirectory(), { 'stop.cjs': script });
  const program = start('shell', `${process.execPath} ${directory}/stop.cjs %24PPID; echo unreached`);
  expect([await program.exit, program.stdout]).toEqual([143, 'true\n']);
});
