import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { discardLoadedDump } from './loaded-dumps.js';

test('a dump is deleted only before a main task of a group that has loaded it', async () => {
  const path = writeFiles(createTempDirectory(), { 'steppe.dump': '' });
  const volumeMounts = [{ volume: 'data', destination: '/data' }];
  const [main, loader] = [{ name: 'server' }, { name: 'steppe-load', lifecycle: { hook: 'prestart' }, volumeMounts }];
  const start = (task: object, tasks: readonly object[]): Promise<void> =>
    discardLoadedDump({
      task,
      group: { tasks, volumes: { data: { type: 'host', source: 'data' } } },
      allocation: { namespace: 'default' },
      node: { hostVolumes: { data: { path } } },
    } as never);
  await start(loader, [main, loader]);
  await start(main, [main, { ...loader, name: 'other' }]);
  expect(readdirSync(path)).toEqual(['steppe.dump']);
  await start(main, [main, loader]);
  expect(readdirSync(path)).toEqual([]);
});
