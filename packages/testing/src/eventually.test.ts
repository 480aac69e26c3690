import { afterEach, expect, test } from '@jest/globals';
import { eventually } from './eventually.js';

const TIMEOUT_OF_TIER = Symbol.for('steppe.waitMs');
const timeoutMs = Reflect.get(globalThis, TIMEOUT_OF_TIER) as number;
afterEach(() => void Reflect.set(globalThis, TIMEOUT_OF_TIER, timeoutMs));

test('fails with the last error after the timeout of the tier', async () => {
  Reflect.set(globalThis, TIMEOUT_OF_TIER, 0);
  await expect(eventually(() => Promise.reject(new Error('not yet')))).rejects.toThrow('not yet');
});

test('a test may wait longer than the timeout of its tier, but not shorter', async () => {
  expect(await eventually(timeoutMs + 1, () => 'done')).toBe('done');
  await expect(eventually(timeoutMs - 1, () => 'done')).rejects.toThrow('fails on a busy machine');
});
