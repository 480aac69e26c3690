import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, deferCleanup, eventually } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { bundleProgram } from '../testing/bundle-program.js';

const SOURCE = readFileSync(new URL('../testing/stalling-program.ts', import.meta.url), 'utf8').split('\n');
const lineOf = (name: string): number => SOURCE.findIndex((line) => line.endsWith(`// ${name}`)) + 1;
const mention = (name: string): RegExp => new RegExp(`${name}\\S*\\s\\S*stalling-program\\.ts:${lineOf(name)}\\b`);

interface Outcome {
  readonly block: string;
  readonly records: readonly { readonly level: string; readonly message: string; readonly fields: object }[];
}

const directory = createTempDirectory();
let program: string;

beforeAll(async () => {
  program = await bundleProgram('stalling-program', directory);
});

function stall(kind: string, options: object = {}) {
  const stallFile = join(directory, `${kind}.json`);
  const child = spawn(process.execPath, [program, kind, JSON.stringify({ stallFile, ...options })]);
  deferCleanup(() => void child.kill('SIGKILL'));
  let stderr = '';
  child.stderr.on('data', (bytes: Buffer) => (stderr += bytes.toString()));
  const outcome = async (): Promise<Outcome> => JSON.parse(await text(child.stdout)) as Outcome;
  return { child, stallFile, outcome, stderr: () => stderr };
}

test.concurrent('by default, a long call is a warning and in the profile, also while a profiled thread ends', async () => {
  const { block, records } = await stall('exec', { historyMs: 60_000 }).outcome();
  expect(block).toMatch(mention('callChild'));
  expect(records).toContainEqual(
    expect.objectContaining({
      level: 'warn',
      message: 'event loop stalled',
      fields: {
        duration_ms: expect.any(Number),
        at: expect.stringContaining('callChild'),
        stack: expect.stringMatching(mention('callChild')),
      },
    }),
  );
});

test.concurrent('the stack of an endless loop reaches stderr and the file while it lasts', async () => {
  const { child, stallFile, stderr } = stall('loop');
  await eventually(async () => {
    expect(stderr()).toMatch(mention('spin'));
    const frame = { functionName: 'spin', file: expect.stringContaining('stalling-program.ts'), line: lineOf('spin') };
    expect(JSON.parse(readFileSync(stallFile, 'utf8'))).toHaveProperty('stack', expect.arrayContaining([frame]));
  });
  child.kill('SIGKILL');
});

test.concurrent('the caller of a wrapped function is known while that blocks, and the file ends with the stall', async () => {
  const { child, stallFile, stderr, outcome } = stall('spawn', { wrapsBlockingCalls: true });
  await eventually(async () => {
    expect(stderr()).toMatch(mention('awaitChild'));
    expect(existsSync(stallFile)).toBe(true);
  });
  child.stdin.end();
  expect((await outcome()).block).toMatch(mention('awaitChild'));
  expect(existsSync(stallFile)).toBe(false);
});

test.concurrent('the code that ran when the process was suspended is not blamed', async () => {
  const { outcome, stderr } = stall('suspend');
  const { block, records } = await outcome();
  expect(records.map(({ message }) => message)).toContain('process was suspended or starved of CPU');
  expect(block).toContain('(process suspended or starved of CPU)');
  expect(JSON.stringify(records) + stderr()).not.toContain('innocent');
});

test.concurrent('the timeout of a script still ends it if it expires while the stack is being read', async () => {
  const { records } = await stall('timeout').outcome();
  expect(records).toContainEqual(expect.objectContaining({ message: 'ERR_SCRIPT_EXECUTION_TIMEOUT' }));
});
