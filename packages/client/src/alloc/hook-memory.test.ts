import { expect, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/testing';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { HookMemory } from './hook-memory.js';

const HOOK = { name: 'cache' };

function createMemory() {
  const flushes: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const flush = () => new Promise<void>((resolve, reject) => void flushes.push({ resolve, reject }));
  const memory = new HookMemory(
    { cache: 0 },
    { flush, onChange: async () => undefined, logger: new RecordingLogger() },
  );
  return { memory, flushes };
}

test('a value enters the record only after a flush that began after it', async () => {
  const { memory, flushes } = createMemory();
  const first = memory.remember(HOOK, 1);
  await nextTurn();
  const second = memory.remember(HOOK, 2);
  expect([memory.recall(HOOK), memory.stored]).toEqual([2, { cache: 0 }]);
  flushes[0]?.resolve();
  await first;
  expect([memory.recall(HOOK), memory.stored]).toEqual([2, { cache: 1 }]);
  await nextTurn();
  flushes[1]?.resolve();
  await second;
  expect(memory.stored).toEqual({ cache: 2 });
});

test('a failed flush keeps the value out of the record', async () => {
  const { memory, flushes } = createMemory();
  const remembered = memory.remember(HOOK, 1);
  await nextTurn();
  flushes[0]?.reject(new Error('EIO'));
  await remembered;
  expect([memory.recall(HOOK), memory.stored]).toEqual([1, { cache: 0 }]);
});

test('a hook that remembers no files waits for no flush', async () => {
  const { memory } = createMemory();
  void memory.remember(HOOK, 1);
  await memory.remember({ name: 'health', remembersFiles: false }, true);
  expect(memory.stored).toEqual({ cache: 0, health: true });
});
