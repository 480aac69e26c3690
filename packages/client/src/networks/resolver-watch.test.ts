import { expect, test } from '@jest/globals';
import { TASK_STATE_WIRE } from '@steppe/domain';
import { silentLogger } from '@steppe/runtime';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeResolverFile } from '../drivers/resolver-file.js';
import { ResolverWatch } from './resolver-watch.js';

test('only a task with a resolv.conf of its own from before that of the node is told, and only once', async () => {
  const [clock, directory] = [new SimClock(), createTempDirectory()];
  const path = join(directory, 'resolv.conf');
  const watch = new ResolverWatch({ clock, logger: silentLogger }, path);
  const told: string[] = [];
  for (const [name, startedAtMs] of Object.entries({ older: 1, plain: 1, newer: Infinity })) {
    const root = join(directory, 'alloc', name);
    if (name !== 'plain') await writeResolverFile(root, { servers: ['192.0.2.1'], searches: [], options: [] });
    watch.add({
      state: () => ({ ...TASK_STATE_WIRE.empty, startedAtMs }),
      folders: () => ({ root, local: root, secrets: root, shared: root, logs: root }),
      note: () => void told.push(name),
    });
  }
  await clock.advance(120_000);
  expect(told).toEqual([]);
  writeFileSync(path, '');
  await clock.advance(180_000);
  expect(told).toEqual(['older']);
});
