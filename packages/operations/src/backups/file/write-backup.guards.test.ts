import { expect, jest, test } from '@jest/globals';
import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { createTempDirectory, importWithMocks, writeFiles } from '@steppe/testing';
import type { Recipient } from 'age-encryption';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, truncateSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { withBackupFile } from './backup-file.js';
import { PassphraseKey } from './passphrase-key.js';
import { verifyUploads } from './verify-backup.js';
import type * as original from './write-backup.js';

/** The real work factor takes half a second for each file. */
class CheapKey extends PassphraseKey {
  override deriveRecipient(): Promise<Recipient> {
    return super.deriveRecipient(2);
  }
}

// In this copy, the reply with the keys also stands for the verified state.
const { writeBackup } = await importWithMocks<typeof original>(jest, new URL('write-backup.ts', import.meta.url), {
  './verify-backup.js': { verifyUploads, verifyState: async (keys: unknown) => keys },
  './passphrase-key.js': { PassphraseKey: CheapKey },
});

const uploadOf = (text: string) => ({
  namespace: 'default',
  digest: `sha256:${createHash('sha256').update(text).digest('hex')}`,
  size: text.length,
});
const [FIRST, SECOND] = [uploadOf('first'), uploadOf('second')];
const refusal = (code: string): Error =>
  new UnexpectedResponse({ status: 404, header: (name) => (name === 'x-steppe-error' ? code : null) }, code);

/** @param first - what the server answers for the first upload */
function startBackup(first: string | Error, region = '') {
  const file = join(writeFiles(createTempDirectory(), { backup: 'the earlier backup' }), 'backup');
  const download = async (_: string, { digest = '' } = {}) => {
    const reply = { [FIRST.digest]: first, [SECOND.digest]: 'second' }[digest] ?? 'snapshot';
    if (typeof reply !== 'string') throw reply;
    return { body: Readable.from([Buffer.from(reply)]) };
  };
  const client = { post: async () => ({ Region: 'eu', uploads: [FIRST, SECOND] }), download } as unknown as ApiClient;
  return { file, result: writeBackup(file, 'passphrase', { connect: () => client, region }) };
}

test('a backup with all uploads replaces the earlier one, and opens only whole and with its passphrase', async () => {
  const { file, result } = startBackup('first', 'eu');
  const summary = await result;
  const read = (passphrase: string) =>
    withBackupFile(file, new PassphraseKey(passphrase), async (backup) => [
      await readText(backup.snapshot),
      await verifyUploads(backup, summary),
    ]);
  expect(await read('passphrase')).toMatchObject(['snapshot', { missingUploads: [] }]);
  expect(readdirSync(dirname(file))).toEqual(['backup']);
  await expect(read('another')).rejects.toThrow('the passphrase is wrong');
  truncateSync(file, statSync(file).size - 1);
  await expect(read('passphrase')).rejects.toThrow('damaged or incomplete');
});

test('the uploads can be read without the snapshot', async () => {
  const { file, result } = startBackup('first');
  const summary = await result;
  const read = await withBackupFile(file, new PassphraseKey('passphrase'), (backup) => verifyUploads(backup, summary));
  expect(read.missingUploads).toEqual([]);
});

test.each(['UPLOAD_NOT_FOUND', 'UPLOAD_UNAVAILABLE'])('an upload with %s is reported as missing', async (code) => {
  expect((await startBackup(refusal(code)).result).missingUploads).toEqual([FIRST]);
});

test.each([
  ['is corrupt', 'fir5t', ''],
  ['PERMISSION_DENIED', refusal('PERMISSION_DENIED'), ''],
  ['connection lost', new Error('connection lost'), ''],
  ['has the keys of the region eu', 'first', 'us'],
])('after "%s", the earlier backup stays, and no other file', async (text, first, region) => {
  const { file, result } = startBackup(first, region);
  await expect(result).rejects.toThrow(text);
  expect([readdirSync(dirname(file)), readFileSync(file, 'utf8')]).toEqual([['backup'], 'the earlier backup']);
});
