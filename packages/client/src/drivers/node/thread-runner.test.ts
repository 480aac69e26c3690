import { expect, test } from '@jest/globals';
import type { TaskResources } from '@steppe/domain';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startThread } from './thread-runner.js';

test('a task that is killed before its thread runs has started and ended', async () => {
  const directory = createTempDirectory();
  const module = join(directory, 'blocked.mjs');
  writeFileSync(module, 'for (;;);');
  const clock = new SimClock();
  const starting = startThread(
    {
      allocId: 'a1',
      taskName: 'main',
      config: {},
      env: {},
      user: '',
      resources: { cpu: 100, memoryMb: 100, memoryMaxMb: 0, diskMb: 0 } as TaskResources,
      taskFolder: directory,
      logFolder: directory,
      logs: { maxFiles: 1, maxFileSizeMb: 1, disabled: true },
    },
    { module, args: [], heartbeatMs: 300 },
    {
      clock,
      observe: () => undefined,
      program: fileURLToPath(new URL('../../../dist/drivers/node/thread-task.js', import.meta.url)),
    },
  );
  await clock.advance(1_000);
  const task = await starting;
  expect(await task.exit).toMatchObject({
    reason: expect.stringContaining('no heartbeat for 300 ms: raise config.heartbeat'),
  });
});
