import { expect, test } from '@jest/globals';
import type { Job } from '@steppe/api';
import { hostVolumeFile } from '../backups/repository.js';
import type { StoredBackup } from '../backups/restic.js';
import { planRestore, type RestorePlan, type WantedVolume } from './restore-backups.js';

const nameOf = (name: string, namespace = 'default') => ({ name, namespace, origin: 'first' });
const wantedOf = (name: string): WantedVolume => ({ ...nameOf(name), line: [], sources: [nameOf(name)], jobs: [] });
const backupOf = (name: string, timeMs: number, { namespace = 'default', isTorn = false } = {}) =>
  ({ id: `${name}${timeMs}`, file: hostVolumeFile(nameOf(name, namespace), 'tar'), timeMs, isTorn }) as StoredBackup;

const [TORN, FOREIGN] = [backupOf('a', 300, { isTorn: true }), backupOf('a', 400, { namespace: 'team' })];
const backups = [backupOf('a', 100), backupOf('b', 101), backupOf('b', 201), TORN, FOREIGN];

function choose(chosen: Parameters<typeof planRestore>[2], unreadable: readonly string[] = []): readonly string[] {
  const { restores, unsaved } = planRestore(['a', 'b', 'c'].map(wantedOf), { backups, unreadable, nodes: [] }, chosen);
  expect(unsaved).toMatchObject([{ name: 'c' }]);
  return restores.map(({ backup }) => backup.id);
}

test('the volumes of a job get the backups of one run, and a torn one only by its ID', () => {
  expect([choose('together'), choose('latest'), choose(TORN)]).toEqual([
    ['a100', 'b101'],
    ['a100', 'b201'],
    ['a300', 'b201'],
  ]);
});

test('the backup of another owner is refused, and so is the latest while a snapshot cannot be read', () => {
  expect(() => choose(FOREIGN)).toThrow('name its owner with -from');
  expect(() => choose('together', ['f00d'])).toThrow('the latest backup may be missing');
  expect(choose(TORN, ['f00d'])).toHaveLength(2);
});

test('a dump is refused for a job that would not load it', () => {
  const planOf = (Hook: string, backup: StoredBackup): RestorePlan => {
    const job = { ID: 'db', TaskGroups: [{ Tasks: [{ Name: 'steppe-load', Lifecycle: { Hook } }] }] } as unknown as Job;
    return planRestore([{ ...wantedOf('a'), jobs: [job] }], { backups: [backup], unreadable: [], nodes: [] }, 'latest');
  };
  const dump = { ...backupOf('a', 100), file: hostVolumeFile(nameOf('a'), 'dump') };
  expect(planOf('poststart', dump)).toMatchObject({
    restores: [],
    refusal: expect.stringContaining('"db" has no prestart task'),
  });
  expect(planOf('prestart', dump).refusal).toBeUndefined();
  expect(planOf('poststart', backupOf('a', 100)).refusal).toBeUndefined();
});
