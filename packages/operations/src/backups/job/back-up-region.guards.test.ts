import { afterEach, expect, jest, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, importWithMocks } from '@steppe/testing';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Chunks } from '../restic-process.js';
import type * as original from './back-up-region.js';
import type { RunDeps } from './run-deps.js';

const { backUpRegion } = await importWithMocks<typeof original>(jest, new URL('back-up-region.ts', import.meta.url), {
  '../file/write-backup.js': {
    writeBackup: async (file: string) => {
      writeFileSync(file, 'state');
      return { createdMs: 1_000 };
    },
  },
});

afterEach(() => void jest.restoreAllMocks());

test.each([
  [0, ['store cluster.backup state', 'verified 1000', 'success']],
  [1, ['store cluster.backup state', 'store cluster.backup state', 'verified 1000', 'success']],
  [2, ['store cluster.backup state', 'store cluster.backup state', 'failure']],
])('the servers hear of a backup only once it is stored, after %d failures', async (failures, expected) => {
  jest.spyOn(SystemClock.prototype, 'setTimer').mockImplementation((ms, callback) => {
    const immediate = ms <= 10_000 ? setImmediate(callback) : undefined;
    return { cancel: () => clearImmediate(immediate) };
  });
  const [events, file] = [[] as string[], join(createTempDirectory(), 'region.backup')];
  const store = async (name: string, chunks: Chunks): Promise<void> => {
    if (events.push(`store ${name} ${await text(chunks)}`) <= failures) throw new Error('no room');
  };
  const put = async (_: string, { created }: { created: number }) => events.push(`verified ${created}`);
  const deps = { file, local: () => ({ put }), connect: async () => undefined, open: async () => ({ store }) };
  await backUpRegion(deps as unknown as RunDeps).then(
    () => events.push('success'),
    () => events.push('failure'),
  );
  expect([events, existsSync(file)]).toEqual([expected, false]);
});
