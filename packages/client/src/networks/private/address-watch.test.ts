import { expect, test } from '@jest/globals';
import type { AddressChanges } from '@steppe/domain/internal';
import { abortable } from '@steppe/runtime/internal';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { AddressWatch } from './address-watch.js';

test('the list follows changes, is replaced by a whole one, and outlasts an outage', async () => {
  const replies: (AddressChanges | undefined)[] = [
    { version: '1', isWhole: true, added: ['a', 'b'], removed: [] },
    { version: '1', isWhole: false, added: [], removed: [] },
    undefined,
    { version: '2', isWhole: false, added: ['c'], removed: ['a'] },
    { version: '3', isWhole: true, added: ['d'], removed: [] },
  ];
  const [clock, lists] = [new SimClock(), [] as string[]];
  const watch = new AddressWatch({
    read: async (_server, _version, signal) => {
      if (replies.length === 0) return abortable(new Promise<never>(() => undefined), signal);
      return replies.shift() ?? Promise.reject(new Error('refused'));
    },
    servers: () => ['server'],
    onChange: async (addresses) => void lists.push([...addresses].join()),
    clock,
    logger: new RecordingLogger(),
  });
  watch.start();
  await clock.advance(60_000);
  await watch.stop();
  expect(lists).toEqual(['a,b', 'b,c', 'd']);
});
