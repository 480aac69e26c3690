import { expect, test } from '@jest/globals';
import { chooseBackup } from './choose-backup.js';

const backups = [
  { id: 'aa11', file: 'a', host: 'one' },
  { id: 'aa22', file: 'a', host: 'one' },
  { id: 'bb11', file: 'b', host: 'one' },
  { id: 'cc11', file: 'b', host: 'two' },
].map((each, timeMs) => ({ ...each, timeMs, bytes: 1, isTorn: false, markId: '' }));
const ALL = { backups, unreadable: [] };

test('a backup is chosen only if the choice is clear', () => {
  expect(['latest', 'aa1', 'cc'].map((wanted) => chooseBackup(ALL, wanted, 'a').id)).toEqual(['aa22', 'aa11', 'cc11']);
  expect(() => chooseBackup(ALL, 'latest', 'b')).toThrow('Several regions');
  expect(() => chooseBackup(ALL, 'aa', 'a')).toThrow('Several backups');
  expect(() => chooseBackup(ALL, 'latest', 'c')).toThrow('has no good backup of c');
  expect(() => chooseBackup(ALL, '', 'a')).toThrow('has no backup');
});

test('while a snapshot is unreadable, only an ID chooses a backup', () => {
  const listing = { backups, unreadable: ['dd11', 'dd22'] };
  expect(chooseBackup(listing, 'aa1', 'a').id).toBe('aa11');
  for (const wanted of ['latest', 'dd'])
    expect(() => chooseBackup(listing, wanted, 'a')).toThrow('cannot read the snapshot dd11, and 1 more');
});

test('a copy that may be torn is never the latest, and is chosen by its ID', () => {
  const listing = { ...ALL, backups: backups.map((each) => ({ ...each, isTorn: each.id === 'aa22' })) };
  expect([chooseBackup(listing, 'latest', 'a').id, chooseBackup(listing, 'aa2', 'a').id]).toEqual(['aa11', 'aa22']);
});
