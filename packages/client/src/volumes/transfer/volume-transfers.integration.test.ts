import { expect, test } from '@jest/globals';
import { REPORT_BYTES, type ArchiveReport } from '@steppe/domain/internal';
import { silentLogger } from '@steppe/runtime';
import { encodeTarHeader, TAR_END } from '@steppe/runtime/internal';
import { createTempDirectory, eventually, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { VolumeHolds } from './volume-holds.js';
import { VolumeTransfers, type LocalVolume, type ReadOptions } from './volume-transfers.js';

const LARGE = Buffer.alloc(2 ** 21, 1);
const TREE = `mkdir -p ${'deep/'.repeat(30)} empty; echo a > "$(printf 'odd \\377\\nname')"; ln odd* hard; ln -s /etc/passwd link
  truncate -s 9M sparse; echo end >> sparse; echo b > ${'n'.repeat(255)}; touch -d @1000.5 hard; chmod 500 empty`;

const shell = (cwd: string, line: string, input?: Buffer): Buffer =>
  execFileSync('sh', ['-ec', line], { cwd, maxBuffer: 2 ** 26, ...(input && { input }) });
const listing = (path: string): string =>
  shell(
    path,
    `find . -mindepth 1 ! -path './.steppe*' -printf '%p %y %m %l %Ts\\n' -type f -exec cksum {} + | sort`,
  ).toString('latin1');

function createVolume(files: Record<string, string> = {}) {
  const path = writeFiles(createTempDirectory(), files);
  const volume = { path, readOnly: false, isPrivate: true, created: { namespace: 'default' } } as LocalVolume;
  const runners: object[] = [];
  const allocation = createTempDirectory();
  const transfers = new VolumeTransfers({
    volumes: { all: { data: volume }, isMissing: () => Promise.resolve(false) },
    holds: new VolumeHolds({ logger: silentLogger, onChange: () => undefined }),
    storage: { volumesRoot: createTempDirectory(), directories: { root: () => allocation } },
    runners: () => runners,
  } as never);
  const write = (tar: Buffer): Promise<void> =>
    transfers.write(volume, Readable.from([tar]), { takesOwner: true, signal: new AbortController().signal });
  /** @param during - is called after each chunk */
  async function read(options: ReadOptions = {}, during = (_bytes: number): void => undefined) {
    let all = Buffer.alloc(0);
    for await (const chunk of await transfers.read(volume, options)) during((all = Buffer.concat([all, chunk])).length);
    return {
      tar: all.subarray(0, -REPORT_BYTES),
      ...(JSON.parse(all.subarray(-REPORT_BYTES).toString()) as ArchiveReport),
    };
  }
  const restore = (tar: Buffer): Promise<void> => transfers.hold(volume).then(() => write(tar));
  return { path, volume, transfers, runners, allocation, read, write, restore };
}

const userOf = (namespace: string): object => ({
  id: 'one',
  assigned: { allocation: { namespace } },
  group: { volumes: { data: { type: 'host', source: 'data' } } },
});
const entry = (name: string, more: object): Buffer =>
  encodeTarHeader({ name, mode: 0o644, uid: 0, gid: 0, mtime: 0, type: 'file', size: 0, ...more } as never);
const withGnuTar = skipUnless(test, process.platform === 'linux', 'it needs the GNU tools');

withGnuTar('GNU tar unpacks what a node packs, and a node what GNU tar has packed for 0.6.0', async () => {
  const [source, target, other] = [createVolume(), createVolume({ old: '' }), createTempDirectory()];
  shell(source.path, TREE);
  shell(other, 'tar -xpf- --warning=no-timestamp 2>&1', (await source.read()).tar);
  await target.restore(
    shell(source.path, 'tar -cf- --posix --sparse --sort=name --pax-option=delete=atime,delete=ctime .'),
  );
  expect([listing(other), listing(target.path)]).toEqual([listing(source.path), listing(source.path)]);
  const { nlink } = statSync(join(target.path, 'hard'));
  expect([nlink, statSync(join(target.path, 'sparse')).blocks < 4_096]).toEqual([2, true]);
});

test('no archive reaches out of its volume, and a refused one changes nothing', async () => {
  const outside = writeFiles(createTempDirectory(), { secret: 'secret' });
  const { path, restore } = createVolume({ old: 'old' });
  const link = entry('link', { type: 'symlink', target: outside });
  for (const entries of [
    [entry('../out', {})],
    [link, entry('link/out', {})],
    [link, entry('copy', { type: 'hard link', target: 'link/secret' })],
    [entry('copy', { type: 'hard link', target: `../../${outside}/secret` })],
    [entry('old', { type: 'unchanged', size: 4 })],
    [entry('cut', { size: 9_999 })],
  ])
    await expect(restore(Buffer.concat([...entries, TAR_END]))).rejects.toMatchObject({
      code: 'CLIENT_VOLUME_REFUSED',
    });
  expect([readdirSync(outside), readdirSync(path)]).toEqual([['secret'], ['.steppe-restore', 'old']]);
  await restore(Buffer.concat([entry('program', { mode: 0o6755 }), entry('.steppe-restore/held', {}), TAR_END]));
  expect(statSync(join(path, 'program')).mode & 0o7777).toBe(0o755);
});

test('the files that dumps replace come back on request, and are deleted once no dump waits', async () => {
  const { path, volume, transfers, restore } = createVolume({ old: 'old' });
  const dump = Buffer.concat([entry('steppe.dump', {}), TAR_END]);
  for (const _ of [1, 2]) {
    await restore(dump);
    await transfers.release(volume);
    writeFiles(path, { half: '' });
  }
  expect(await transfers.status(volume)).toMatchObject({ hasDump: true, isHeld: false });
  await expect(transfers.revert(volume)).rejects.toThrow('is not held');
  await transfers.hold(volume);
  await transfers.revert(volume);
  expect(readdirSync(path)).toEqual(['.steppe-restore', 'old']);
  await restore(dump);
  await restore(TAR_END);
  expect(readdirSync(join(path, '.steppe-restore'))).toEqual(['held']);
});

test('only a held volume without users is replaced, and a held one is not backed up', async () => {
  const { volume, transfers, runners, read, write } = createVolume({ '.steppe-restore/held/forged': '' });
  await expect(write(TAR_END)).rejects.toThrow('is not held');
  await expect(read({ sinceMs: 0 })).rejects.toThrow('is not held');
  await expect(transfers.hold({ ...volume, readOnly: true })).rejects.toThrow('read-only');
  await transfers.hold(volume);
  await expect(read()).rejects.toThrow('is unfinished');
  runners.push(userOf('default'));
  await expect(write(TAR_END)).rejects.toThrow('the allocation one still uses');
});

withGnuTar('copies replace files and their journals, and come only from the namespace of the volume', async () => {
  const { allocation, runners, read } = createVolume({ db: 'live', 'db-wal': 'live', other: 'kept' });
  writeFiles(allocation, { 'alloc/copies/db': 'copy' });
  const copies = { allocId: 'one', path: 'copies' };
  runners.push(userOf('team'));
  await expect(read({ copies })).rejects.toThrow('not on the node');
  runners[0] = userOf('default');
  expect(shell(allocation, 'tar -xOf-', (await read({ copies })).tar).toString()).toBe('copykept');
  expect((await read({ copies: { ...copies, path: '../..' } })).Error).not.toBe('');
});

test.each<[string, (path: string) => void, RegExp]>([
  ['appending to files', (path) => ['a', 'b'].forEach((name) => appendFileSync(join(path, name), 'more')), /^$/],
  ['creating a file', (path) => writeFileSync(join(path, 'new'), 'new'), /^$/],
  [
    'rewriting files',
    (path) => ['a', 'b'].forEach((name) => writeFileSync(join(path, name), 'x', { flag: 'r+' })),
    /rewritten/,
  ],
  ['truncating files', (path) => ['a', 'b'].forEach((name) => writeFileSync(join(path, name), '')), /truncated/],
])('%s during a read has the verdict %p', async (_, change, verdict) => {
  const { path, read } = createVolume();
  for (const name of ['a', 'b']) writeFileSync(join(path, name), LARGE);
  // Files that are born in the same tick of the kernel's clock as the read would count as new.
  await eventually(() => expect(Date.now() - statSync(join(path, 'b')).ctimeMs).toBeGreaterThan(30));
  let hasChanged = false;
  const { Torn } = await read({}, (bytes) => {
    if (bytes > 10_000 && !hasChanged) change(path);
    hasChanged ||= bytes > 10_000;
  });
  expect(Torn).toMatch(verdict);
});

test('the second copy of a move has only the changes, and yields the whole volume', async () => {
  const [source, target] = [createVolume({ deleted: '', changed: 'old' }), createVolume()];
  writeFileSync(join(source.path, 'large'), LARGE);
  await target.restore((await source.read()).tar);
  const sinceMs = statSync(join(source.path, 'large')).ctimeMs + 1;
  shell(source.path, 'rm deleted');
  await eventually(() =>
    expect(statSync(join(writeFiles(source.path, { changed: 'new' }), 'changed')).ctimeMs).toBeGreaterThan(sinceMs),
  );
  await source.transfers.hold(source.volume);
  const { tar } = await source.read({ sinceMs });
  await target.write(tar);
  expect([tar.length < 10_000, readdirSync(target.path)]).toEqual([true, ['.steppe-restore', 'changed', 'large']]);
  expect([readFileSync(join(target.path, 'changed'), 'utf8'), statSync(join(target.path, 'large')).size]).toEqual([
    'new',
    LARGE.length,
  ]);
});

for (const journal of ['wal', 'delete'])
  skipUnless(
    test,
    programOnPath('sqlite3') !== undefined,
    'sqlite3 is not installed',
  )(`a busy SQLite database with the journal mode ${journal} is copied consistently`, async () => {
    const { path, read } = createVolume();
    const rows = 'INSERT INTO t SELECT 0, randomblob(900) FROM generate_series(1, 2000)';
    shell(path, `sqlite3 db 'PRAGMA journal_mode = ${journal}; CREATE TABLE t (n, filler); ${rows}'`);
    const writer = spawn('sqlite3', ['-cmd', '.timeout 60000', '-cmd', 'PRAGMA cache_size = 5', 'db'], { cwd: path });
    const transact = (): void => void writer.stdin.write('UPDATE t SET n = n + iif(rowid <= 1000, 1, -1); SELECT 1;\n');
    transact();
    await once(writer.stdout.on('data', transact), 'data');
    const { tar, Torn } = await read().finally(() => writer.stdout.off('data', transact));
    await once(writer.stdin.end() && writer, 'exit');
    const check = `tar -xf-; sqlite3 db 'PRAGMA integrity_check; SELECT sum(n), max(n) > 0 FROM t'`;
    expect([Torn, shell(createTempDirectory(), check, tar).toString()]).toEqual(['', 'ok\n0|1\n']);
  });
