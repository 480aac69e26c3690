import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { findUpload, hasSameFiles } from './earlier-upload.js';

const TAR = 'files '.repeat(1_000);
const OWN = { name: 'a.tar.gz', digest: 'sha256:a', size: 0, read: () => Readable.from([gzipSync(TAR)]) };

test.each([
  ['is compressed differently', gzipSync(TAR, { level: 0 }), true],
  ['has other files', gzipSync(TAR.toUpperCase()), false],
  ['has a second archive', Buffer.concat([gzipSync(TAR), gzipSync('more')]), false],
  ['is no archive', Buffer.from(TAR), false],
])('an upload that %s', async (_, bytes, isSame) => {
  const client = { send: async () => ({ body: Readable.from([bytes]) }) } as unknown as ApiClient;
  expect(await hasSameFiles({ client, report: () => undefined }, 'upload::sha256:b/a.tar.gz', OWN)).toBe(isSame);
});

test('an upload counts only in a release that was handed in, and an outage is not its loss', async () => {
  const source = `upload::sha256:${'0'.repeat(64)}/a.tar.gz`;
  const job = { Version: 0, TaskGroups: [{ Tasks: [{ Artifacts: [{ GetterSource: source, RelativeDest: '' }] }] }] };
  const find = (Spec: object | null, send = async () => ({ body: Readable.from([]) })) =>
    findUpload(
      { client: { send } } as never,
      { versions: [job], record: { Releases: [{ Version: 0, Spec }] } } as never,
      'a',
    );
  expect([await find({}), await find(null)]).toEqual([source, undefined]);
  await expect(find({}, () => Promise.reject(new Error('offline')))).rejects.toThrow('offline');
});
