import { expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { findGapsOf } from '../isolation/isolation-gap.js';
import { TaskCgroups } from './task-cgroups.js';

test.each([
  [[], 'NO_CGROUPS'],
  [['freezer', 'cpu', 'memory'], 'NO_PIDS_LIMIT'],
])('a node with the controllers %j reports %s before any task has started', async (controllers, code) => {
  const root = createTempDirectory();
  for (const name of controllers) mkdirSync(join(root, name));
  expect(await findGapsOf(new TaskCgroups({ root }, { logger: new RecordingLogger() }))).toMatchObject([{ code }]);
});
