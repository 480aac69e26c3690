import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, Program, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { root } from './workspace-dirs.js';

const LISTEN = `const server = require('node:net').createServer().listen(require('node:path').join(__dirname, 's'));
  return new Promise((resolve) => server.close(resolve));`;
const SPAWN_SYNC = `require('node:child_process').spawnSync(process.execPath, ['--version']);`;
const BODIES = {
  'files.test.ts': `require('node:fs').readdirSync(__dirname);`,
  'listen.test.ts': LISTEN,
  'connect.test.ts': `return new Promise((resolve) => require('node:net').connect(__filename).on('error', resolve));`,
  'udp.test.ts': `require('node:dgram').createSocket('udp4').close();`,
  'spawn.sim.ts': `const child = require('node:child_process').spawn(process.execPath, ['--version']);
    return new Promise((resolve) => child.on('close', resolve));`,
  'spawn-sync.test.ts': SPAWN_SYNC,
  'listen.integration.test.ts': LISTEN,
  'spawn-sync.system.test.ts': SPAWN_SYNC,
  'wait.test.ts': `expect(globalThis[Symbol.for('steppe.waitMs')]).toBe(10_000);`,
  'wait.system.test.ts': `expect(globalThis[Symbol.for('steppe.waitMs')]).toBe(120_000);`,
  'leak.integration.test.ts': `require('node:child_process').execSync('env -i setsid sleep 601 &', { stdio: 'ignore' });`,
};

let project: string;
let stderr: string;
/** Jest's message about each file; empty if the file has passed. */
let messages: Readonly<Record<string, string>>;

beforeAll(async () => {
  project = createTempDirectory();
  for (const [name, body] of Object.entries(BODIES)) writeFileSync(join(project, name), `test('x', () => {${body}});`);
  const config = {
    rootDir: project,
    testEnvironment: join(root, 'tooling/jest/environment.mjs'),
    testRegex: '\\.ts$',
    transform: {},
  };
  const args = ['--json', '--runInBand', '--no-watchman', `--config=${JSON.stringify(config)}`];
  const runner = [process.execPath, '--experimental-vm-modules'];
  const jest = new Program(join(root, 'node_modules/jest/bin/jest.js'), args, { cwd: project, runner });
  await jest.exit;
  ({ stderr } = jest);
  const { testResults } = JSON.parse(jest.stdout) as { testResults: { name: string; message: string }[] };
  messages = Object.fromEntries(testResults.map(({ name, message }) => [basename(name), message]));
});

test.each([
  ['listen.test.ts', 'listened on a socket', 'listen.integration.test.ts'],
  ['connect.test.ts', 'opened a connection', 'connect.integration.test.ts'],
  ['udp.test.ts', 'opened a UDP socket', 'udp.integration.test.ts'],
  ['spawn.sim.ts', 'started a process', 'spawn.integration.sim.ts'],
  ...(process.platform === 'linux' ? [['spawn-sync.test.ts', 'started a process', 'spawn-sync.integration.']] : []),
])('%s fails because it %s, and is told to become %s', (name, action, rightName) => {
  expect(messages[name]).toContain(`A unit test ${action}`);
  expect(messages[name]).toContain(rightName);
});

test.each(['files.test.ts', 'listen.integration.test.ts', 'spawn-sync.system.test.ts'])('%s passes', (name) => {
  expect(messages[name]).toBe('');
});

test.each(['wait.test.ts', 'wait.system.test.ts'])('%s gets the timeout of its tier for waits', (name) => {
  expect(messages[name]).toBe('');
});

const withPrlimit = skipUnless(test, spawnSync('prlimit').status === 0, 'prlimit is not installed');

withPrlimit('a daemon that a test file leaves running is named and ended, and no other process', () => {
  const leaks = stderr.split('\n').filter((line) => line.startsWith('LEAK '));
  expect(leaks).toEqual([expect.stringMatching(/leak\.integration\.test\.ts left process \d+ running: sleep 601/)]);
  const pid = /process (\d+)/.exec(leaks.join(''))?.[1];
  expect(spawnSync('cat', [`/proc/${pid}/cmdline`], { encoding: 'utf8' }).stdout).toBe('');
});
