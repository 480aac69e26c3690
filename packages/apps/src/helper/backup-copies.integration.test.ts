import { afterEach, expect, jest, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { makeCopies } from './backup-copies.js';

afterEach(() => void jest.restoreAllMocks());

test.each([
  ['echo done; echo dump | cat > $STEPPE_BACKUP_DIR/data/dump', 'ready'],
  ['true', 'ready'],
  ['false | gzip > $STEPPE_BACKUP_DIR/data/dump', 'failed'],
  ['echo dump > $STEPPE_BACKUP_DIR/data.sql', 'stray'],
  [': > $STEPPE_BACKUP_DIR/data/dump', 'empty'],
  ['echo dump', 'printed'],
])('the outcome of `%s` is %s', async (line, outcome) => {
  jest.replaceProperty(process, 'env', { ...process.env, NOMAD_ALLOC_DIR: createTempDirectory() });
  jest.spyOn(process, 'on').mockReturnThis();
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(await makeCopies('helper', line, ['data'])).toBe(outcome);
});
