import { afterEach, expect, jest, test } from '@jest/globals';
import { createClient } from '@steppe/api/node';
import { ensureNamespace, updateBackupRecord } from '@steppe/apps/internal';
import {
  BackupRun,
  BACKUPS_JOB,
  backupsJob,
  DEFAULT_SETTINGS,
  listRecords,
  REGION_RECORD,
  type Chunks,
  type Connect,
  type RunDeps,
} from '@steppe/operations/backups/internal';
import { BACKUP_CHECK, backupNotes, Deadline, RegionReader, type Facts } from '@steppe/operations/diagnosis/internal';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { refusal, Shop, skipPauses } from '../testing/shop.js';
import { BACKUPS_PROGRAM, moveWarning } from './backups-enable.js';

const HOUR_MS = 3_600_000;
const URL = 's3:https://s3.example.com/bucket';
const VOLUME = { volumes: { data: '/data' } };
const RESTIC = {
  run: () => Promise.resolve(''),
  retain: () => Promise.resolve(),
  list: () => Promise.resolve({ backups: [], unreadable: [] }),
  check: () => Promise.resolve(undefined),
  repair: () => Promise.resolve(),
  async store(_file: string, chunks: Chunks): Promise<number> {
    for await (const _ of chunks);
    return 0;
  },
};

const clientsOf =
  ({ address, server: { token } }: Shop): Connect =>
  (namespace) =>
    createClient({ address, token, namespace, retries: 0 }, {});

async function examine(shop: Shop, nowMs = Date.now()): Promise<{ findings: unknown; notes: readonly string[] }> {
  const backups = await new RegionReader(clientsOf(shop)(''), new Deadline(600_000)).backups();
  const facts = { nowMs, region: { backups } } as Facts;
  return {
    findings: BACKUP_CHECK.applies?.(facts) === true ? BACKUP_CHECK.judge(facts) : [],
    notes: backupNotes(facts),
  };
}

/** An app with a volume, whose last backup was good an hour ago. */
async function backedUp(dueMs = Date.now() + HOUR_MS): Promise<Shop> {
  const shop = await Shop.deployed(VOLUME);
  const client = clientsOf(shop)(BACKUPS_JOB.namespace);
  await ensureNamespace(client, BACKUPS_JOB.namespace, '');
  const program = { source: 'https://example.com/program.tgz', module: 'main.mjs' };
  await client.put('/v1/jobs', {}, { Job: backupsJob({ ...DEFAULT_SETTINGS, nodeId: shop.node.id }, program) });
  const record = { goodMs: Date.now() - HOUR_MS, dueMs };
  await updateBackupRecord(client, REGION_RECORD, record);
  await updateBackupRecord(shop.api, 'shop', record);
  return shop;
}

/** Does the work of a launch in this process. The server refuses its keys. */
async function runBackup(shop: Shop, changes: Partial<RunDeps> = {}): Promise<string> {
  skipPauses();
  shop.node.batch = 'running';
  await shop.api.put('/v1/job/{id}/periodic/force', BACKUPS_JOB);
  await shop.server.settle();
  const local = clientsOf(shop);
  const lines: string[] = [];
  await new BackupRun({
    local,
    connect: () => Promise.resolve(local),
    open: () => Promise.resolve(RESTIC),
    passphrase: 'a long passphrase',
    jobId: (await listRecords(shop.api)).runs[0]?.ID ?? '',
    file: join(shop.directory, 'region.backup'),
    log: (line) => lines.push(line),
    warn: () => undefined,
    signal: new AbortController().signal,
    ...changes,
  }).run();
  shop.node.batch = 'complete';
  await shop.server.settle();
  return lines.join('\n');
}

afterEach(() => void jest.restoreAllMocks());

test('a team and doctor see the age of the backup, also after garbage collection, until the app is destroyed', async () => {
  const shop = await backedUp();
  await shop.api.put('/v1/system/gc');
  await shop.useToken();
  expect((await shop.succeed('app status')).out).toMatch(/Health += healthy[^]*Last Backup += 1h\w* ago/);
  expect(await examine(shop)).toEqual({
    findings: [],
    notes: [expect.stringMatching(/region: 1h/), expect.stringMatching(/shop in default: 1h/)],
  });
  await shop.succeed('app destroy -yes');
  expect(shop.jobIds()).not.toContain('shop/backup');
});

test('a missed run is a problem of each app and one finding, until backups are turned off', async () => {
  const shop = await backedUp(Date.now() - HOUR_MS);
  expect((await shop.succeed('app status')).out).toMatch(/degraded[^]*that was due at .* is missing/);
  expect((await shop.succeed('app list')).out).toContain('degraded');
  expect((await examine(shop)).findings).toMatchObject([{ severity: 'warning', subject: { kind: 'backups' } }]);

  await shop.succeed('backups disable');
  expect((await shop.succeed('app status')).out).toMatch(/healthy[^]*Last Backup/);
  expect(await examine(shop)).toEqual({ findings: [], notes: [] });
});

test('a missed backup stays a finding while the next one runs, and a failing repository is one finding', async () => {
  const shop = await backedUp(Date.now() - HOUR_MS);
  let during: unknown;
  await runBackup(shop, {
    open: async () => {
      during = (await examine(shop)).findings;
      throw new Error('the bucket is gone');
    },
  });
  expect(during).toMatchObject([{ subject: { kind: 'backups' } }]);
  expect((await examine(shop)).findings).toMatchObject([
    {
      cause: expect.not.stringContaining('bucket'),
      causeWithOutput: 'The repository cannot be used: the bucket is gone',
    },
  ]);
  const { out } = await shop.succeed('app status');
  expect([out.includes('outside the app'), out.includes('bucket')]).toEqual([true, false]);
});

test('no old backup is deleted after the backup of the region has failed', async () => {
  const retain = jest.fn(() => Promise.resolve());
  const output = await runBackup(await backedUp(), { open: () => Promise.resolve({ ...RESTIC, retain }) });
  expect(output).toContain('The region was not backed up');
  expect(retain).not.toHaveBeenCalled();
});

test('a volume that has replaced another is not backed up until somebody accepts it', async () => {
  const shop = await backedUp();
  expect(await runBackup(shop)).toContain('Backed up default/shop.');
  await shop.succeed('app stop');
  await shop.loseVolume();
  await shop.succeed('deploy -new-volumes');

  const [, remedy = ''] = /"data" was replaced.*`steppe (job stop .*)`/.exec(await runBackup(shop)) ?? [];
  await shop.succeed(remedy.replace('stop', 'stop -detach'));
  expect(await runBackup(shop)).toContain('Backed up default/shop.');
});

test('a volume of no app is backed up, unless it opts out, and the status says which', async () => {
  const shop = await backedUp();
  await shop.addVolume('loose');
  await shop.addVolume('cache', shop.node, 'default', { backup: 'false' });
  const output = await runBackup(shop);
  expect([output.includes('Backed up volume default/loose'), output.includes('cache')]).toEqual([true, false]);
  expect(JSON.parse((await shop.succeed('backups status -json')).out)).toMatchObject({
    Apps: [{ Name: 'shop', Problem: '' }],
    Volumes: [{ Name: 'loose', Problem: '' }],
    OtherVolumes: [{ Name: 'cache', Reason: 'it opts out' }],
  });
  expect((await shop.succeed('backups status')).out).toMatch(/loose[^]*Not Backed Up[^]*cache/);
});

test('a volume whose restored dump has not been loaded is not backed up', async () => {
  const shop = await backedUp();
  await shop.addVolume('loose');
  writeFiles(shop.disks.pathsOf('loose')[0] ?? '', { 'steppe.dump': '' });
  expect(await runBackup(shop)).toMatch(/default\/loose.*has not loaded the dump/);
});

test('enable refuses what cannot work, before it changes anything', async () => {
  const shop = await Shop.create();
  expect(await shop.run(`backups enable ${URL}`)).toMatchObject(refusal('AWS_ACCESS_KEY_ID'));
  Object.assign(shop.environment, { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' });
  expect(await shop.run(`backups enable ${URL}`)).toMatchObject(refusal('needs a passphrase'));
  shop.environment['STEPPE_BACKUP_PASSPHRASE'] = 'a long passphrase';
  shop.intercept[`GET /v1/join/status/${shop.node.id}`] = () => ({ body: { Problem: '' } });
  const refusals = {
    '': 'Name the repository',
    '/srv/backups': 'sandbox',
    [`-at=never ${URL}`]: '-at must',
    [`-time-zone=Mars ${URL}`]: '-time-zone must',
    [`-keep-daily=-1 ${URL}`]: 'negative',
    [`-memory=64 ${URL}`]: 'at least',
    [URL]: 'Pass -node',
    [`-node=${shop.node.id} ${URL}`]: 'upgrade it to 0.6.0 first',
  };
  for (const [line, text] of Object.entries(refusals))
    expect(await shop.run(`backups enable ${line}`)).toMatchObject(refusal(text));
  const old = { Name: 'old', Status: 'failed', Tags: { region: 'global', build: '2.0.6+steppe.0.5.0' } };
  shop.intercept['GET /v1/agent/members'] = () => ({ body: { ServerRegion: 'global', Members: [old] } });
  expect(await shop.run(`backups enable ${URL}`)).toMatchObject(refusal('The server old runs Steppe 0.5.0'));
  await shop.useToken();
  expect(await shop.run(`backups enable ${URL}`)).toMatchObject(refusal('management token'));
});

test('a backup command without a volume is refused, because nothing would save its files', async () => {
  const shop = await Shop.create({ backup: 'true' });
  expect(await shop.run('deploy')).toMatchObject(refusal('needs "volumes"'));
});

test('doctor names unreadable records only if it can read other jobs', () => {
  const denied = { missing: 'the token lacks list-jobs' };
  const applies = (jobs: object): unknown => BACKUP_CHECK.applies?.({ region: { backups: denied, jobs } } as Facts);
  expect([applies(denied), applies({ value: [] })]).toEqual([false, true]);
});

test('a move calls the earlier token revoked only if the caller does not use it', () => {
  expect(moveWarning({ caller: 'own' }, 'job')).toContain('is revoked');
  expect(moveWarning({ caller: 'job' }, 'job')).toMatch(/still valid.*token delete job/);
});

test('an upgrade renews the job once, with its settings', async () => {
  // Outside of a bundle, the program is this package with all its dependencies, which take seconds to pack.
  jest.replaceProperty(
    BACKUPS_PROGRAM,
    'from',
    `file://${writeFiles(createTempDirectory(), { 'backup-run.mjs': '' })}/`,
  );
  const shop = await backedUp();
  const read = () => shop.job(BACKUPS_JOB.id, BACKUPS_JOB.namespace);
  const { Meta } = read();
  await shop.succeed('upgrade -jobs');
  await shop.succeed('upgrade -jobs');
  const Tasks = [{ Artifacts: [{ GetterSource: expect.stringContaining('upload::') }] }];
  expect(read()).toMatchObject({ Version: 1, Meta, TaskGroups: [{ Tasks }] });
});
