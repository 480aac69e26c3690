import { expect, test } from '@jest/globals';
import type { StateSnapshot } from '@steppe/state';
import { createTempDirectory } from '@steppe/testing';
import { join } from 'node:path';
import { RemovedServers } from '../membership/removed-servers.js';
import { IdentityHold } from './identity-hold.js';
import { RemovalCheck } from './removal-check.js';

async function startServer(file: string) {
  const [removedIds, hold, fatal] = [new Set<string>(), new IdentityHold(), [] as Error[]];
  let notify = (): void => undefined;
  const state = {
    snapshot: () =>
      ({ get: (_: unknown, id: string) => ({ isRemoved: removedIds.has(id) }) }) as unknown as StateSnapshot,
    onDidCommit: (listener: (commit: undefined) => void) => {
      notify = () => listener(undefined);
      return () => undefined;
    },
  };
  const deps = { state, hold, removed: new RemovedServers(), onFatal: (error: Error) => void fatal.push(error) };
  await new RemovalCheck({ serverId: 'own', file }, deps).start();
  const remove = (id: string): void => {
    removedIds.add(id);
    notify();
  };
  return { hold, fatal, remove };
}

test('a server that reads of its own removal ends, and is held back from its next start on', async () => {
  const file = join(createTempDirectory(), 'removed');
  const first = await startServer(file);
  first.remove('other');
  expect([first.fatal, first.hold.pending]).toEqual([[], undefined]);
  first.remove('own');
  expect(first.fatal).toHaveLength(1);
  const { hold, fatal } = await startServer(file);
  // As the search for copies does.
  hold.hold();
  hold.release();
  expect([fatal, hold.reason]).toEqual([[], expect.stringContaining('was removed')]);
  expect(hold.pending).toBeDefined();
});
