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
  ['listen', 'accepted connection', 30],
  ['bind', 'UDP socket', 1],
])('counts what %s has left open, at its line', (name, state, count) => {
  const found = samplesIn(name).filter(({ labels }) => labels?.['state'] === state);
  expect(found.map(({ stack, values }) => [stack[0], values])).toEqual([[markedFrame(name), [count]]]);
});

test('estimates a large leak from samples, and counts nothing twice', () => {
  expect(['TCPSocketWrap', 'TCPServerWrap', 'UDPWrap'].flatMap((type) => samplesIn(`libuv.${type}`))).toEqual([]);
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

test('a step that is no longer followed is not shown at a wait that has ended', () => {
  const step = samples.find(({ labels }) => labels?.['task'] === 'step moveOn');
  expect(step?.stack[0]).toEqual(markedFrame('moveOn'));
});

test('tracking changes nothing that a program sees, and retains nothing', async () => {
  const program = await bundleProgram('tracked-program', createTempDirectory());
  const [plain, tracked] = await Promise.all([
    runNode('--expose-gc', program),
    runNode('--expose-gc', program, 'tracked'),
  ]);
  expect(tracked).toBe(plain);
  expect(plain).toContain('retained: none');
});
