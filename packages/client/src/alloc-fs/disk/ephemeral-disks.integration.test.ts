import { beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, SeededRandom, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { DiskAllocDirs } from '../alloc-dirs.js';
import { allocId } from '../../testing/example-alloc.js';
import { encodeEntry, encodeNumber, encodeRecord, MAX_DEPTH, RecordType, type ArchiveEntry } from './archive-format.js';
import { EphemeralDisks } from './ephemeral-disks.js';
import { SpaceGuard } from './space-guard.js';

const [OLD, NEW] = [allocId(1), allocId(2)];
const TASKS = ['web'];
const isRoot = process.getuid?.() === 0;

let base: string;
let data: string;
let arrived: string;
let sender: EphemeralDisks;
let receiver: EphemeralDisks;

beforeEach(async () => {
  base = createTempDirectory();
  await new DiskAllocDirs(join(base, 'a')).make(OLD, TASKS);
  await new DiskAllocDirs(join(base, 'b')).make(NEW, TASKS);
  sender = new EphemeralDisks(join(base, 'a'));
  receiver = new EphemeralDisks(join(base, 'b'), async () => undefined);
  data = join(base, 'a', OLD, 'alloc', 'data');
  arrived = join(base, 'b', NEW, 'alloc', 'data');
});

const upload = (): AsyncGenerator<Uint8Array> => sender.upload(OLD, { tasks: TASKS, wasSetUp: true });

async function* streamOf(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

async function receive(chunks: AsyncIterator<Uint8Array> = upload()) {
  const { signal } = new AbortController();
  const summary = await receiver.download(NEW, chunks, { tasks: TASKS, onBegin: () => undefined, signal });
  receiver.install(NEW, TASKS);
  return summary;
}

/** Everything about a tree that a transfer keeps. */
function listing(path: Buffer): unknown {
  const stats = fs.lstatSync(path);
  const { mode, uid, gid } = stats;
  const common = { mode, uid, gid, mtimeMs: Math.round(stats.mtimeMs / 10) };
  if (stats.isSymbolicLink()) return { ...common, target: fs.readlinkSync(path, 'latin1') };
  if (stats.isFile()) return { ...common, nlink: stats.nlink, content: fs.readFileSync(path, 'base64') };
  const names = fs.readdirSync(path, 'buffer').toSorted((a, b) => a.compare(b));
  const below = names.map((name) => [name.toString('latin1'), listing(Buffer.concat([path, Buffer.from('/'), name]))]);
  return { ...common, below };
}

/** Gives every entry a time that does not lie on a rounding boundary of {@link listing}. */
const fixTimes = (): unknown => execFileSync('find', [data, '-exec', 'touch', '-h', '-d', '@1500000000.25', '{}', '+']);

const testAsRoot = skipUnless(test, isRoot, 'needs root');

describe('a transfer', () => {
  test('keeps content, owners, modes, times, links and odd names, whatever the sizes of its chunks', async () => {
    const random = new SeededRandom(1);
    fs.mkdirSync(join(data, 'empty', 'read-only'), { recursive: true });
    fs.writeFileSync(join(data, 'large'), Buffer.alloc(1_300_000, 'abcdefg'), { mode: 0o640 });
    fs.writeFileSync(join(data, 'nothing'), '', { mode: 0o755 });
    fs.writeFileSync(join(data, 'é'.repeat(127)), 'long');
    fs.writeFileSync(Buffer.concat([Buffer.from(`${data}/`), Buffer.from([0xff, 0xfe, 0x0a])]), 'not UTF-8');
    fs.writeFileSync(join(data, 'private'), 'linked', { mode: 0o600 });
    fs.linkSync(join(data, 'private'), join(data, 'empty', 'read-only', 'second'));
    fs.linkSync(join(data, 'private'), join(base, 'a', OLD, 'web', 'local', 'third'));
    fs.symlinkSync('/etc/passwd', join(data, 'absolute'));
    fs.symlinkSync(Buffer.from([0x2e, 0x2e, 0x2f, 0xff]), join(data, 'dangling'));
    fs.chmodSync(join(data, 'empty'), 0o3775);
    if (isRoot) {
      fs.chmodSync(join(data, 'empty', 'read-only'), 0o500);
      for (const name of ['large', 'absolute', 'empty']) fs.lchownSync(join(data, name), 1234, 5678);
    }
    fixTimes();
    fs.utimesSync(join(data, 'nothing'), '-86400', '-86400');
    const whole = await buffer(upload());
    const chunks: Buffer[] = [];
    for (let at = 0; at < whole.length; at += (chunks.at(-1) as Buffer).length) {
      chunks.push(whole.subarray(at, at + 1 + Math.floor(random.next() ** 8 * 20_000)));
    }
    expect(await receive(streamOf(chunks))).toMatchObject({ files: 9, omitted: 0, demoted: 0 });
    expect(listing(Buffer.from(arrived))).toEqual(listing(Buffer.from(data)));
    const third = fs.statSync(join(base, 'b', NEW, 'web', 'local', 'third'));
    expect(third.ino).toBe(fs.statSync(join(arrived, 'private')).ino);
  });

  test('keeps holes', async () => {
    const file = fs.openSync(join(data, 'sparse'), 'w');
    for (const position of [5_000, 20_000, 30_000_000]) fs.writeSync(file, 'island', position);
    fs.ftruncateSync(file, 40_000_000);
    fs.closeSync(file);
    fs.writeFileSync(join(data, 'void'), '');
    fs.truncateSync(join(data, 'void'), 2 ** 40);
    expect((await receive())?.bytes).toBe(3 * 4096);
    expect(fs.readFileSync(join(arrived, 'sparse')).equals(fs.readFileSync(join(data, 'sparse')))).toBe(true);
    expect(fs.statSync(join(arrived, 'sparse')).blocks).toBeLessThan(1_000);
    expect(fs.statSync(join(arrived, 'void'))).toMatchObject({ size: 2 ** 40, blocks: 0 });
  });

  test('leaves out pipes, trees that are too deep and setuid bits, and counts them', async () => {
    execFileSync('mkfifo', [join(data, 'pipe')]);
    fs.mkdirSync(join(data, ...Array<string>(MAX_DEPTH).fill('d')), { recursive: true });
    fs.writeFileSync(join(data, 'shell'), 'program');
    fs.chmodSync(join(data, 'shell'), 0o6755);
    expect(await receive()).toMatchObject({ omitted: 2, demoted: 1 });
    expect(fs.readdirSync(arrived).toSorted()).toEqual(['d', 'shell']);
    expect(fs.statSync(join(arrived, 'shell')).mode & 0o7777).toBe(0o755);
  });

  testAsRoot('reads no private file of the node through a link', async () => {
    fs.mkdirSync(join(base, 'outside'));
    fs.writeFileSync(join(base, 'outside', 'key'), 'SECRET', { mode: 0o600 });
    fs.linkSync(join(base, 'outside', 'key'), join(data, 'hard'));
    fs.symlinkSync(join(base, 'outside'), join(data, 'soft'));
    fs.rmdirSync(join(base, 'a', OLD, 'web', 'local'));
    fs.symlinkSync(join(base, 'outside'), join(base, 'a', OLD, 'web', 'local'));
    expect(String(await buffer(upload()))).not.toContain('SECRET');
    expect(await receive()).toMatchObject({ files: 1, omitted: 1 });
  });

  test('that breaks at any byte leaves nothing, and can be repeated', async () => {
    fs.writeFileSync(join(data, 'rows'), 'one');
    const whole = await buffer(upload());
    for (let length = 0; length < whole.length; length += 1) {
      await expect(receive(streamOf([whole.subarray(0, length)]))).rejects.toThrow('the transfer ended early');
      expect(receiver.hasReceived(NEW)).toBe(false);
    }
    await receive();
    expect(fs.readFileSync(join(arrived, 'rows'), 'utf8')).toBe('one');
  });

  test('reads no further than the receiver has got, and closes its files when that stops', async () => {
    fs.writeFileSync(join(data, 'large'), Buffer.alloc(8_000_000, 1));
    const openInData = (): number =>
      fs.readdirSync('/proc/self/fd').filter((fd) => {
        const path = `/proc/self/fd/${fd}`;
        return fs.existsSync(path) && fs.readlinkSync(path).startsWith(base);
      }).length;
    let bytes = 0;
    for await (const chunk of upload()) {
      expect(chunk.length).toBeLessThan(1_000_000);
      if ((bytes += chunk.length) < 1_000_000) continue;
      expect(openInData()).toBeGreaterThan(0);
      break;
    }
    expect(openInData()).toBe(0);
  });

  test('is not offered while the allocation is removed', async () => {
    await sender.runRemoval(OLD, async () => expect(await receive()).toBeUndefined());
  });

  test('of an allocation that was never set up is empty', async () => {
    expect(await receive(sender.upload(OLD, { tasks: TASKS, wasSetUp: false }))).toBeUndefined();
    expect(receiver.hasReceived(NEW)).toBe(false);
  });
});

describe('a hostile sender', () => {
  const entry = (type: number, name: string, changes: Partial<ArchiveEntry> = {}): Buffer => {
    const defaults = { mode: 0o755, uid: 0, gid: 0, mtimeMs: 0, size: 0, linkId: 0, target: Buffer.alloc(0) };
    return encodeEntry(type, { ...defaults, name: Buffer.from(name), ...changes });
  };
  const { directory, file, link, symlink } = RecordType;
  const top = entry(directory, 'alloc');
  const leave = encodeRecord(RecordType.leave);
  const toOutside = (): Buffer => entry(symlink, 'out', { target: Buffer.from(join(base, 'outside')) });

  test.each<[string, () => readonly Buffer[]]>([
    ['a directory that was not asked for', () => [entry(directory, 'other')]],
    ['a symlink as a root', () => [entry(symlink, 'alloc', { target: Buffer.from('/') })]],
    ['a parent directory', () => [top, entry(directory, '..')]],
    ['a path', () => [top, toOutside(), entry(file, 'out/planted')]],
    ['an empty name', () => [top, entry(file, '')]],
    ['a name that is too long', () => [top, entry(file, 'x'.repeat(300))]],
    ['a directory over a symlink', () => [top, toOutside(), entry(directory, 'out'), entry(file, 'planted')]],
    ['a file over a symlink', () => [top, toOutside(), entry(file, 'out')]],
    ['a symlink with a null byte', () => [top, entry(symlink, 'a', { target: Buffer.from('a\0b') })]],
    ['a link to nothing', () => [top, entry(link, 'a', { linkId: 7 })]],
    ['a step above the root', () => [top, leave, leave]],
    ['an end inside a directory', () => [top, encodeNumber(RecordType.end, 0)]],
    ['an unknown type', () => [top, entry(99, 'device')]],
    ['more data than announced', () => [top, entry(file, 'a', { size: 1 }), encodeRecord(6, 2), Buffer.from('ab')]],
    ['a negative hole', () => [top, entry(file, 'a', { size: 1 }), encodeNumber(RecordType.hole, -1)]],
    ['a time that is no number', () => [top, entry(file, 'a', { mtimeMs: Number.NaN })]],
    ['a huge record', () => [top, encodeRecord(file, 2 ** 31)]],
    ['endless depth', () => [top, ...Array<Buffer>(MAX_DEPTH).fill(entry(directory, 'd'))]],
  ])('is refused for %s', async (_, records) => {
    fs.mkdirSync(join(base, 'outside'));
    const stream = streamOf([encodeRecord(RecordType.begin), ...records()]);
    await expect(receive(stream)).rejects.toMatchObject({ code: 'CLIENT_DISK_REJECTED' });
    expect(fs.readdirSync(join(base, 'outside'))).toEqual([]);
    expect(fs.readdirSync(join(base, 'b', '.steppe', 'tasks', NEW, 'alloc'))).toEqual([]);
  });

  test.each([
    [{ bavail: 100, ffree: 1_000_000 }, 'not have enough free disk space'],
    [{ bavail: 1_000_000, ffree: 100 }, 'not have enough free inodes'],
  ])('cannot fill the disk: %j', (free, reason) => {
    const space = { bsize: 4096, blocks: 1_000_000, files: 1_000_000, bavail: 1_000_000, ffree: 1_000_000 };
    const guard = new SpaceGuard(() => space);
    guard.addBytes(100_000_000);
    Object.assign(space, free);
    expect(() => {
      for (let i = 0; i < 5_000; i += 1) guard.addEntry();
    }).toThrow(reason);
  });
});
