import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { DiskCounter } from './disk-counter.js';

test.each([
  ['a restore returns to the copy from before a migration', true, '1 a,2 a,3 b,4 b,3 a', 0],
  ['the disk goes back although it has not migrated', false, '1 a,2 a,3 b,4 b,3 a', 1],
  ['the earlier copy has lost data', true, '1 a,2 a,3 b,4 b,1 a', 1],
  ['a new allocation starts without the data', true, '1 a,2 a,3 b,4 b,3 c', 1],
])('counts regressions when %s', (_, isUndone, log, expected) => {
  const directory = createTempDirectory();
  const counter = new DiskCounter(directory);
  writeFiles(directory, { 'counter.log': `${log.replaceAll(',', '\n')}\n` });
  if (isUndone) counter.undoMigration('b');
  expect(counter.regressions()).toHaveLength(expected);
});
