import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { decodePprof, type StackSample } from '../index.js';
import { bundleProgram, runNode } from '../testing/bundle-program.js';

const LINES = readFileSync(new URL('../testing/leaking-program.ts', import.meta.url), 'utf8').split('\n');

let samples: readonly StackSample[];

beforeAll(async () => {
  const output = await runNode(await bundleProgram('leaking-program', createTempDirectory()));
  ({ samples } = decodePprof(Buffer.from(output, 'base64')));
});

const markedFrame = (functionName: string) => ({
  functionName,
  file: expect.stringMatching(/leaking-program\.ts$/),
  line: LINES.findIndex((line) => line.endsWith(`// ${functionName}`)) + 1,
});
const samplesIn = (name: string) => samples.filter(({ stack }) => stack[0]?.functionName === name);

test.each([
  ['leakSleeps', 'timeout', 20],
  ['leakRequests', 'connection', 30],
  ['listen', 'listener', 1],
])('counts what %s has left open, at its line', (name, state, count) => {
  expect(samplesIn(name).map(({ stack, labels, values }) => [stack[0], labels?.['state'], values])).toEqual([
    [markedFrame(name), state, [count]],
  ]);
});

test('estimates a large leak from samples, and counts no timer twice', () => {
  const [leak] = samplesIn('leakIntervals');
  expect([leak?.stack[0], leak?.labels?.['callback']]).toEqual([markedFrame('leakIntervals'), 'poll']);
  const [count = 0, rest = 0] = [leak?.values[0], samplesIn('libuv.Timeout')[0]?.values[0]];
  expect(count).toBeGreaterThan(4_900);
  expect(count + rest).toBeLessThan(5_010);
});

test('lists no timer that was cleared, and no step that has ended', () => {
  expect(JSON.stringify(samples)).not.toMatch(/clearTimers|step that ends/);
});

test.each([
  ['startLate', 'waitForLicense'],
  ['awaitShared', 'awaitShared'],
  ['neverSettle', 'neverSettle'],
])('the step %s waits in %s', (step, name) => {
  expect(samples.find(({ labels }) => labels?.['task'] === `step ${step}`)?.stack[0]).toEqual(markedFrame(name));
});
