import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { judgeRegion } from './backup-records.js';
import { createJobToken, deleteJobTokens } from './job-tokens.js';
import { disableBackups } from './manage-backups.js';
import { BACKUPS_JOB } from './stored-secrets.js';

/** A region with two tokens of the job, a global one of the same name, and the token of an operator. */
async function createRegion() {
  const tokens: object[] = [{ AccessorID: 'operator', Name: 'mine' }];
  const deleted: string[] = [];
  const run = { Namespace: BACKUPS_JOB.namespace, ParentID: BACKUPS_JOB.id, Status: 'running' };
  const jobs = [
    { ...run, ID: 'run' },
    { ...run, ID: 'ended', Status: 'dead' },
    { ...run, ID: 'foreign', Namespace: 'team' },
  ];
  const client = {
    get: async (path: string) => (path === '/v1/jobs' ? jobs : tokens),
    put: async (_: string, __: object, token: object) =>
      tokens.push(
        ...['old', 'new', 'global'].map((AccessorID) => ({ ...token, AccessorID, Global: AccessorID === 'global' })),
      ),
    delete: async (_: string, { id, path }: { id?: string; path?: string }) => deleted.push(id ?? path ?? ''),
  } as unknown as ApiClient;
  await createJobToken(client);
  const disable = (caller: string) =>
    disableBackups({ client, clientFor: () => client, caller, warn: () => undefined });
  return { client, deleted, disable };
}

test('turning backups off deletes their jobs, runs, tokens and secrets, and nothing else', async () => {
  const { deleted, disable } = await createRegion();
  await disable('operator');
  expect(deleted).toEqual(['backups', 'trial', 'run', 'old', 'new', 'nomad/jobs/backups', 'nomad/jobs/trial']);
});

test("the job's own token cannot turn backups off, because it may be the last management token", async () => {
  const { deleted, disable } = await createRegion();
  await expect(disable('old')).rejects.toThrow('This would delete your token');
  expect(deleted).toEqual([]);
});

test('a token that is still in use is kept', async () => {
  const { client, deleted } = await createRegion();
  await deleteJobTokens(client, ['new']);
  expect(deleted).toEqual(['old']);
});

test.each([
  [undefined, 30_000, undefined, []],
  ['is missing', 90_000, undefined, []],
  ['was killed', 1, 0, []],
  [undefined, 9e9, 0, ['running', 'pending']],
  ['cannot be placed', 90_000, undefined, ['pending']],
  [undefined, 30_000, undefined, ['pending']],
])(
  'the problem is "%s" at %d ms after the due time, with a lock since %s and the runs %j',
  (cause, nowMs, lockedSinceMs, runs) => {
    const region = { namespace: '', app: '', dueMs: 0, lockedSinceMs };
    const problem = judgeRegion(
      { region, apps: [], volumes: [], runs: runs.map((Status) => ({ Status }) as never) },
      nowMs,
    );
    expect(problem?.cause).toEqual(cause && expect.stringContaining(cause));
  },
);
