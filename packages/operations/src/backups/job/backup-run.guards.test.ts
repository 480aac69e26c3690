import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { backupRecordId, backupRecordOf, updateBackupRecord, type BackupRecord } from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { importWithMocks } from '@steppe/testing';
import { REGION_RECORD } from '../backup-records.js';
import { backupsJob, DEFAULT_SETTINGS } from '../backups-job.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import type * as original from './backup-run.js';
import type { RunDeps } from './run-deps.js';

// This copy of the run takes the results of its steps from the scene.
const STEPS = {
  './prepare-targets.js': {
    prepareTargets: async (_: unknown, { scene }: SceneDeps) => Object.keys(scene.apps).map(appOf),
  },
  '../traefik-copy.js': { saveTraefik: async () => undefined },
  './back-up-targets.js': {
    backUpTargets: async (_: unknown, { scene, record }: SceneDeps) => {
      for (const [name, result] of Object.entries(scene.apps)) await record(appOf(name), result);
    },
  },
};
const { BackupRun } = await importWithMocks<typeof original>(jest, new URL('backup-run.ts', import.meta.url), STEPS);

interface Scene {
  readonly backUpRegion: () => Promise<object>;
  readonly apps: Readonly<Record<string, BackupRecord>>;
  readonly previous?: BackupRecord;
  readonly isDisabled?: boolean;
  readonly failing?: 'open' | 'retain' | 'record of app';
  /** An earlier run stays active for this many polls. */
  readonly earlierPolls?: number;
  readonly locks?: readonly object[];
  /** What each check of the repository finds. */
  readonly findings?: string[];
}

interface SceneDeps {
  readonly scene: Scene;
  readonly record: (app: object, result: BackupRecord) => Promise<void>;
}

type Job = { readonly ID?: string; readonly Meta?: Record<string, string> };

const appOf = (app: string): object => ({ app, label: `default/${app}`, record: { namespace: 'default', app } });
const DAY_MS = 86_400_000;
const STORED = Array.from({ length: 12 }, (_, day) => ({ file: 'a', timeMs: day * DAY_MS }));
const COMPLETE = { createdMs: 1_000, missingUploads: [] };
const NOT_FOUND = new UnexpectedResponse({ status: 404, header: () => null }, 'job not found');

async function runBackup(changes: Partial<Scene> = {}) {
  const scene: Scene = { backUpRegion: async () => COMPLETE, apps: {}, ...changes };
  const events: string[] = [];
  const jobs = new Map<string, Job>([['shop', {}]]);
  const settings = { ...DEFAULT_SETTINGS, keepDaily: 9, keepWeekly: 0, keepMonthly: 0, nodeId: 'node' };
  if (scene.isDisabled !== true) jobs.set(BACKUPS_JOB.id, backupsJob(settings, { source: '', module: '' }) as Job);
  let polls = scene.earlierPolls ?? 0;
  const listJobs = (): readonly object[] => {
    const runs = (polls -= 1) >= 0 ? ['this', 'earlier'] : ['this'];
    if (runs.length > 1) events.push('wait');
    const children = runs.map((ID, index) => ({ ID, ParentID: BACKUPS_JOB.id, CreateIndex: 9 - index }));
    return [...jobs.values(), ...children].map((job) => ({ ID: '', Namespace: BACKUPS_JOB.namespace, ...job }));
  };
  const client = {
    get: async (path: string, { id }: { id: string }) =>
      path === '/v1/jobs' ? listJobs() : (jobs.get(id) ?? Promise.reject(NOT_FOUND)),
    put: async (_path: string, _query: object, { Job: job }: { Job: Required<Job> }) => {
      if (scene.failing === 'record of app' && job.ID === backupRecordId('shop')) throw new Error('refused');
      jobs.set(job.ID, { Type: 'batch', ...job } as Job);
    },
  } as unknown as ApiClient;
  if (scene.previous !== undefined) await updateBackupRecord(client, REGION_RECORD, scene.previous);
  const locks = scene.locks ?? [];
  const restic = {
    run: async ([, verb]: readonly string[]) =>
      verb === 'list' ? [...locks.keys()].join('\n') : JSON.stringify(locks[0]),
    list: async () => ({ backups: STORED }),
    check: async () => scene.findings?.shift(),
    repair: async () => void events.push('repair'),
    retain: async (_: object, __: number, choose: (all: object[]) => object[]) => {
      if (scene.failing === 'retain') throw new Error('no room');
      events.push(`keep ${STORED.length - choose(STORED).length}`);
    },
  };
  const recordOf = (name: string) => backupRecordOf(jobs.get(backupRecordId(name)));
  let started: BackupRecord | undefined;
  const isSuccess = await new BackupRun(
    {
      scene,
      local: () => client,
      connect: async () => () => client,
      open: async (_: AbortSignal, readsBack: boolean) => {
        if (readsBack && !events.includes('read back')) events.push('read back');
        started ??= recordOf(REGION_RECORD);
        return scene.failing === 'open' ? Promise.reject(new Error('no bucket')) : restic;
      },
      jobId: 'this',
      log: () => undefined,
      warn: () => undefined,
      signal: new AbortController().signal,
    } as unknown as RunDeps,
    scene.backUpRegion as never,
  ).run();
  return { isSuccess, events, started, region: recordOf(REGION_RECORD), recordOf };
}

beforeEach(() => {
  jest.spyOn(SystemClock.prototype, 'setTimer').mockImplementation((_, callback) => {
    const immediate = setImmediate(callback);
    return { cancel: () => clearImmediate(immediate) };
  });
});
afterEach(() => void jest.restoreAllMocks());

test('a complete run applies the retention of the settings, and clears the earlier failure', async () => {
  const previous = { dueMs: 1, failure: 'old', lockedSinceMs: 1, lockedBy: 'old' };
  const { isSuccess, events, region, recordOf } = await runBackup({ previous, apps: { shop: { goodMs: 2_000 } } });
  expect([isSuccess, events]).toEqual([true, ['keep 9']]);
  expect(region).toEqual({
    goodMs: 1_000,
    dueMs: expect.any(Number),
    isShared: false,
    checkedPart: 1,
    checkedMs: expect.any(Number),
  });
  expect(recordOf('shop')).toEqual({ goodMs: 2_000, dueMs: region?.dueMs });
});

test.each<[string, Partial<Scene>, number]>([
  ['The repository cannot be used', { failing: 'open' }, 5],
  ['The region was not backed up', { backUpRegion: () => Promise.reject(new Error('no leader')) }, 5],
  ['No server has the upload', { backUpRegion: async () => ({ ...COMPLETE, missingUploads: [{}] }) }, 1_000],
  ['Old backups were not deleted', { failing: 'retain' }, 1_000],
  ['has locked the repository', { locks: [{ time: '2999-01-01', exclusive: false, hostname: 'other' }] }, 1_000],
])('after "%s", the run fails, deletes nothing, and remembers its locks', async (text, scene, goodMs) => {
  const previous = { goodMs: 5, lockedSinceMs: 7, lockedBy: 'old' };
  const { isSuccess, events, region } = await runBackup({ ...scene, previous });
  expect([isSuccess, events]).toEqual([false, []]);
  expect(region).toMatchObject({ ...previous, goodMs, failure: expect.stringContaining(text) });
});

test('the lock that an interrupted run has left does not prevent retention', async () => {
  const lock = {
    time: new Date(Date.now() - 1_000).toJSON(),
    exclusive: false,
    hostname: 'old',
    uid: process.getuid?.(),
  };
  const run = await runBackup({ previous: { lockedSinceMs: 7, lockedBy: 'old' }, locks: [lock] });
  expect([run.isSuccess, run.events]).toEqual([true, ['keep 9']]);
});

test('an app gets the failure of the repository into its record', async () => {
  const { recordOf } = await runBackup({ failing: 'open', apps: { shop: {} } });
  expect(recordOf('shop')?.failure).toContain('outside the app');
});

test('a run waits for an earlier one, whose unfinished snapshots its retention would delete', async () => {
  expect((await runBackup({ earlierPolls: 2 })).events).toEqual(['wait', 'wait', 'keep 9']);
});

test('nothing is deleted once backups have been turned off', async () => {
  expect(await runBackup({ isDisabled: true })).toMatchObject({ isSuccess: true, events: [] });
});

test('the failure of one app fails the run, even before a success, but is no failure of the region', async () => {
  const apps = { shop: { failure: 'Its command has failed.' }, [BACKUPS_JOB.id]: {} };
  const { isSuccess, region, recordOf } = await runBackup({ apps });
  expect([isSuccess, region?.failure, recordOf('shop')?.failure]).toEqual([false, undefined, apps.shop.failure]);
});

test('a team does not see the text of a failure outside its app', async () => {
  const { region, recordOf } = await runBackup({ apps: { shop: { failure: 'no bucket', isShared: true } } });
  expect(region?.failure).toContain('default/shop was not backed up: no bucket');
  expect(recordOf('shop')?.failure).toBe('Its backup has failed, for a cause outside the app');
});

test('an app that was destroyed gets no record, and a record that is refused fails the run', async () => {
  const destroyed = await runBackup({ apps: { gone: { failure: 'It does not exist.' } } });
  expect([destroyed.isSuccess, destroyed.recordOf('gone')]).toEqual([true, undefined]);
  const refused = await runBackup({ apps: { shop: {} }, failing: 'record of app' });
  expect(refused).toMatchObject({ isSuccess: false, region: { failure: expect.stringContaining('not recorded') } });
});

test('the record of an app says whether the app or the run has failed', async () => {
  const own = await runBackup({ apps: { shop: { failure: 'no dump' } } });
  expect(own.recordOf('shop')).toMatchObject({ failure: 'no dump', failureKind: 'app' });
  const shared = await runBackup({ failing: 'open', apps: { shop: {} } });
  expect(shared.recordOf('shop')).toMatchObject({ isShared: true, failureKind: 'shared' });
});

test.each([
  ['reports a run that was killed', { lockedSinceMs: 7 }, 'A run was killed before its end'],
  ['excuses its own late start', {}, undefined],
])('a run that starts a minute after the due time %s', async (_, earlier, failure) => {
  const { started } = await runBackup({ previous: { dueMs: Date.now() - 60_000, ...earlier } });
  expect(started?.failure).toBe(failure);
});

test('after lost data, new backups are read back, and retention goes on only if the repair has worked', async () => {
  const repaired = await runBackup({ findings: ['lost'] });
  expect(repaired).toMatchObject({ isSuccess: true, events: ['repair', 'read back', 'keep 9'] });
  const previous = { checkedPart: 4, checkedMs: Date.now() };
  const apps = { shop: { failure: 'no bucket', isShared: true } };
  expect(await runBackup({ findings: ['lost', 'still lost'], previous, apps })).toMatchObject({
    isSuccess: false,
    events: ['repair', 'read back'],
    region: { ...previous, failureKind: 'corrupt' },
  });
});
