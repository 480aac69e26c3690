import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { closedPort, createTempDirectory, hasRestic, hasSeaweedFs, S3Server, skipUnless } from '@steppe/testing';
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Repository } from './repository.js';
import type { Chunks } from './restic-process.js';
import { Restic } from './restic.js';

const environment = process.env;
const CONTENT = randomBytes(3 << 20);

const keepLast = async (restic: Restic): Promise<void> =>
  restic.retain(await restic.list(), 0, (all) => all.slice(0, -1));

async function* chunksOf(content: Buffer, failure?: Error): Chunks {
  yield await Promise.resolve(content);
  if (failure !== undefined) throw failure;
}

skipUnless(
  describe,
  hasRestic && hasSeaweedFs,
  'restic or SeaweedFS is not installed',
)('a repository in S3', () => {
  let s3: S3Server;
  let restic: Restic;
  const open = (changes: Partial<Repository>): Promise<Restic> =>
    Restic.open({ ...restic.repository, ...changes }, { environment });

  beforeAll(async () => {
    s3 = await S3Server.start();
    const repository = { url: s3.repository, passphrase: 'a long passphrase', credentials: s3.credentials };
    restic = await Restic.open(repository, { environment, creates: true });
    await restic.store('a.tar', chunksOf(Buffer.from('old')));
    await restic.store('a.tar', chunksOf(CONTENT));
  });
  afterAll(() => s3.stop());

  test('only complete files are listed and retained, and reading needs no write access', async () => {
    await expect(restic.store('a.tar', chunksOf(CONTENT, new Error('cut off')))).rejects.toThrow('cut off');
    // This is what restic leaves when the process that feeds it is killed.
    await restic.run(
      ['backup', '--host=steppe', '--tag=steppe,pair=1', '--stdin', '--stdin-filename=a.tar'],
      chunksOf(Buffer.from('c')),
    );
    expect((await restic.list()).backups.map(({ bytes }) => bytes)).toEqual([3, CONTENT.length]);

    await keepLast(restic);

    expect(JSON.parse(await restic.run(['snapshots', '--json']))).toHaveLength(2);
    const reader = await open({ credentials: s3.readOnly });
    const [kept] = (await reader.list()).backups;
    expect(kept?.file).toBe('a.tar');
    expect(kept && (await buffer(reader.read(kept))).equals(CONTENT)).toBe(true);
    await expect(reader.store('b.tar', chunksOf(CONTENT))).rejects.toThrow('Access Denied');
  });

  test('a read throws if restic is stopped midway', async () => {
    const stopping = new AbortController();
    const reader = await Restic.open(restic.repository, { environment, signal: stopping.signal });
    const read = async (): Promise<void> => {
      for (const each of (await reader.list()).backups.slice(-1))
        for await (const _ of reader.read(each)) stopping.abort(new Error('interrupted'));
    };
    await expect(read()).rejects.toThrow('interrupted');
  });

  test('what is wrong is named', async () => {
    const wrongKey = { ...s3.credentials, AWS_SECRET_ACCESS_KEY: 'wrong' };
    const withoutRestic = { environment: { PATH: '/nowhere' } };
    await Promise.all([
      expect(open({ passphrase: 'wrong' })).rejects.toThrow('the passphrase is wrong'),
      expect(open({ credentials: wrongKey })).rejects.toThrow('signature'),
      expect(open({ url: `s3:${s3.address}/other` })).rejects.toThrow('bucket does not exist'),
      expect(open({ url: `${s3.repository}-2` })).rejects.toThrow('There is no repository at'),
      expect(open({ url: `s3:http://${await closedPort()}/backups` })).rejects.toThrow('connection refused'),
      expect(Restic.open(restic.repository, withoutRestic)).rejects.toThrow('restic is not installed'),
      // restic cannot be found here, so that a fault of the check does not let it ask the cloud for credentials.
      expect(Restic.open({ ...restic.repository, credentials: {} }, withoutRestic)).rejects.toThrow(
        'needs credentials',
      ),
    ]);
  });
});

skipUnless(
  test,
  hasRestic,
  'restic is not installed',
)('a snapshot that cannot be read stops the retention, and costs no backup', async () => {
  const url = createTempDirectory();
  const restic = await Restic.open({ url, passphrase: 'secret', credentials: {} }, { environment, creates: true });
  await restic.store('a.tar', chunksOf(Buffer.from('data')));
  const [{ id }] = JSON.parse(await restic.run(['snapshots', '--json', '--tag=steppe-complete']));
  const mark = join(url, 'snapshots', id);
  const content = readFileSync(mark);
  rmSync(mark);
  writeFileSync(mark, randomBytes(content.length));

  await expect(keepLast(restic)).rejects.toThrow(`cannot read the snapshot ${id}`);

  writeFileSync(mark, content);
  expect(await restic.list()).toMatchObject({ backups: [{ file: 'a.tar' }], unreadable: [] });
});
