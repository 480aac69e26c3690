import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import fs from 'node:fs';
import { join } from 'node:path';
import { watchOwnWork } from './own-work.js';

const file = join(createTempDirectory(), 'file');

test.each<[string, () => unknown]>([
  ['has printed something', () => process.stdout.write('')],
  ['has changed a file', () => fs.appendFileSync(file, '.')],
  ['has changed a file', () => fs.promises.writeFile(file, '.')],
])('notices that a module %s (%#), and leaves nothing behind', async (effect, work) => {
  const { appendFileSync } = fs;
  const findOwnWork = watchOwnWork();
  await work();
  expect([findOwnWork(), fs.appendFileSync === appendFileSync]).toEqual([effect, true]);
});
