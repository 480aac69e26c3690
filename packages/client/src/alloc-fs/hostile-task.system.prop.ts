import { beforeEach, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, SeededRandom, skipUnless } from '@steppe/testing';
import { once } from 'node:events';
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import { DiskAllocDirs } from './alloc-dirs.js';
import { handOver } from '../drivers/hand-over.js';
import { RotatingFile } from '../drivers/supervisor/rotating-file.js';
import { AllocFiles } from '../files/alloc-files.js';
import { allocId } from '../testing/example-alloc.js';
import { Directory, openBelow, using } from './directory.js';
import { moveContents } from './move-tree.js';
import { readRegular, updateFile } from './regular-file.js';
import { removeTree } from './remove-tree.js';
import { resolvePath } from './resolve-path.js';

const SECRET = 'a secret of the node';
const STEPS = 400;
const [ID, NEXT] = [allocId(1), allocId(2)];
const USER = { uid: process.getuid?.() === 0 ? 65_534 : (process.getuid?.() ?? 0), gid: process.getgid?.() ?? 0 };
const DIRECTORIES = ['alloc/data', 'alloc/logs', 'alloc/tmp', 'web/local', 'web/local/sub', 'web/secrets', 'web/tmp'];
const FILES = ['web/local/file', 'web/local/sub/file', 'web/secrets/token', 'alloc/logs/web.stdout.0'];

/**
 * A task that keeps replacing its directories and files with symlinks and back. It runs in a thread, so it strikes
 * between any two system calls. It works relative to open directories, so that it never follows its own links.
 */
const TASK = `
const fs = require('node:fs');
const { posix } = require('node:path');
const { parentPort, workerData: { root, outside, paths, order, state } } = require('node:worker_threads');
const flags = fs.constants.O_DIRECTORY | fs.constants.O_NOFOLLOW;
function swap(path, n) {
  let fd = fs.openSync(root, flags);
  try {
    for (const name of posix.dirname(path).split('/')) {
      const next = fs.openSync('/proc/self/fd/' + fd + '/' + name, flags);
      fs.closeSync(fd);
      fd = next;
    }
    const here = '/proc/self/fd/' + fd + '/' + posix.basename(path);
    try { fs.renameSync(here, here + '.away' + (n % 2)); } catch {}
    fs.symlinkSync(posix.join(outside, path), here);
    Atomics.add(state, 1, 1);
    Atomics.wait(state, 0, 0, (n % 7) / 100);
    fs.unlinkSync(here);
    fs.renameSync(here + '.away' + (n % 2), here);
  } finally { fs.closeSync(fd); }
}
parentPort.postMessage('ready');
for (let n = 0; Atomics.load(state, 0) === 0; n += 1) try { swap(paths[order[n % order.length]], n); } catch {}
`;

let directory = '';
beforeEach(() => {
  directory = createTempDirectory();
});

/** Everything about a tree that the agent could change. */
const snapshot = (root: string) =>
  ['', ...readdirSync(root, { recursive: true }).map(String)].toSorted().map((name) => {
    const stats = lstatSync(join(root, name));
    const content = stats.isFile() ? readFileSync(join(root, name), 'utf8') : '';
    return { name, mode: stats.mode, uid: stats.uid, ctimeMs: stats.ctimeMs, content };
  });

/** The privileged operations of an agent. Those that read return what they have found. */
function operations(directories: DiskAllocDirs): Readonly<Record<string, () => Promise<unknown>>> {
  const root = directories.root(ID);
  const { logs, root: taskDir } = directories.task(ID, 'web');
  const files = new AllocFiles(root, { tasks: ['web'] }, { clock: new SystemClock() });
  const sub = () => openBelow(root, ['web', 'local', 'sub'], { create: true, owner: USER });
  return {
    create: () => directories.make(ID, ['web']),
    share: () => directories.share(ID),
    open: () => directories.open(ID, ['web'], { isPrivate: true }),
    chown: () => directories.handOver(ID, 'web', USER),
    'chown for raw_exec': () => handOver(taskDir, { ...USER, groups: [] }),
    token: () => directories.writeToken(ID, 'web', 'secrets/token', 'jwt'),
    template: async () =>
      using(sub(), (parent) => updateFile(parent, 'file', Buffer.from(SECRET.toUpperCase()), { mode: 0o777 })),
    source: async () =>
      String(
        await using(
          using(sub(), (parent) => parent.entry('file')),
          (file) => readRegular(file, 100),
        ),
      ),
    artifact: async () => {
      const staged = createTempDirectory(directory);
      mkdirSync(join(staged, 'local/sub'), { recursive: true });
      for (const path of ['local/file', 'local/sub/file']) writeFileSync(join(staged, path), 'artifact');
      await using(Directory.open(staged), (from) => using(openBelow(root, ['web']), (to) => moveContents(from, to)));
    },
    log: async () => {
      const file = new RotatingFile({ folder: logs, name: 'web.stdout', maxFiles: 1, maxBytes: 8, owner: USER });
      file.write(Buffer.from('output'));
      file.close();
    },
    cat: async () => String(await buffer(files.read('web/local/sub/file'))),
    ls: async () => JSON.stringify(await files.list('web/local/sub')),
    'mount source': async () =>
      using(using(Directory.open(root), (top) => resolvePath(top, 'web/local/sub', { create: true })).entry, (entry) =>
        readlinkSync(entry.pinnedPath),
      ),
    remove: async () => using(openBelow(root, ['web', 'local']), (local) => removeTree(local, 'sub')),
    'migrated data': async () =>
      String(await buffer(directories.disks.upload(ID, { tasks: ['web'], wasSetUp: true })))
        // Symlinks are sent with their targets.
        .replaceAll('/outside', ''),
    'sticky data': async () => {
      await directories.make(NEXT, ['web']);
      directories.disks.takeOver(ID, NEXT);
      directories.disks.install(NEXT, ['web']);
      await directories.open(NEXT, ['web'], { isPrivate: true });
      await directories.handOver(NEXT, 'web', USER);
      await directories.remove(NEXT);
      await directories.make(ID, ['web']);
    },
  };
}

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');

const SEEDS = [1, 2, 3].map((at) => Number(process.env['FUZZ_SEED'] ?? 0) * 100 + at);

testOnLinux.each(SEEDS)(
  'nothing outside is read or changed while a task replaces its directories with links (seed %i)',
  async (seed) => {
    const random = new SeededRandom(seed);
    const outside = join(directory, 'outside');
    for (const path of DIRECTORIES) mkdirSync(join(outside, path), { recursive: true, mode: 0o700 });
    for (const path of FILES) {
      for (const file of [path, join(dirname(path), SECRET)])
        writeFileSync(join(outside, file), SECRET, { mode: 0o600 });
    }
    const before = snapshot(outside);
    const directories = new DiskAllocDirs(join(directory, 'allocs'));
    await directories.make(ID, ['web']);

    const paths = [...DIRECTORIES, ...FILES];
    const order = Array.from({ length: 1_000 }, () => Math.floor(random.next() * paths.length));
    const state = new Int32Array(new SharedArrayBuffer(8));
    const task = new Worker(TASK, {
      eval: true,
      workerData: { root: directories.root(ID), outside, paths, order, state },
    });
    await once(task, 'message');
    const all = Object.entries(operations(directories));
    try {
      for (let step = 0; step < STEPS || (Atomics.load(state, 1) < STEPS && step < 10 * STEPS); step += 1) {
        const [name, run] = all[Math.floor(random.next() * all.length)] ?? [];
        const found = await run?.().catch(() => undefined);
        expect([name, String(found)]).toEqual([name, expect.not.stringMatching(`${SECRET}|${outside}`)]);
      }
      await directories.remove(ID).catch(() => undefined);
    } finally {
      Atomics.store(state, 0, 1);
      await once(task, 'exit');
    }
    expect(Atomics.load(state, 1)).toBeGreaterThan(0);
    for (const id of [ID, NEXT]) await directories.remove(id);
    // Refusing everything must not pass. The task may have left a link for good, so this needs a new directory.
    for (const [, run] of all) await run();
    await directories.remove(ID);
    expect(snapshot(outside)).toEqual(before);
    expect(readdirSync(join(directory, 'allocs'), { recursive: true })).toEqual(['.steppe', '.steppe/tasks']);
  },
);
