import { FairSemaphore, syncDirectory } from '@steppe/runtime/internal';
import { constants, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { runProgram } from '../host/run-program.js';
import { Batches } from './batches.js';
import { Directory, hasCode, ifPresent, using, type Entry } from './directory.js';
import { walkTree } from './disk/walk-tree.js';
import { Slices } from './listing.js';

/** Up to this size, flushing each entry is cheaper than waiting for all that other programs have written. */
const SMALL = { entries: 48, bytes: 16 * 2 ** 20 } as const;
/** More trees at a time share a flush of their file system. */
const FEW_TREES = 4;

/** A flush holds one of the few threads that all file operations of the process share. */
const threads = new FairSemaphore([1]);
const fileSystems = new Map<number, Batches<string>>();
let flushing = 0;

/**
 * Makes everything below a directory survive a power cut, except for other file systems that are mounted there. A task may
 * change the tree meanwhile. Does nothing if the directory is missing.
 */
export async function flushTree(path: string): Promise<void> {
  const top = ifPresent(() => Directory.open(path));
  if (top === undefined) return;
  flushing += 1;
  await using(top, async () => {
    // Each way stands in for the other: the program may be missing or time out, and a task can keep a file from being opened.
    const [first, second] =
      flushing <= FEW_TREES && isSmall(top) ? [flushEntries, flushFileSystem] : [flushFileSystem, flushEntries];
    await first(top).catch((error: unknown) => (isWriteError(error) ? Promise.reject(error) : second(top)));
  }).finally(() => (flushing -= 1));
}

/** The kernel reports a lost write only once, so a second flush would succeed. */
const isWriteError = (error: unknown): boolean => hasCode(error, 'EIO', 'ENOSPC', 'EDQUOT');

function isSmall(top: Directory): boolean {
  let [entries, bytes] = [0, 0];
  try {
    for (const step of walkTree(top)) {
      if (step.kind !== 'leave') entries += 1;
      if (step.kind === 'leaf') bytes += step.entry.stats.size;
      if (entries > SMALL.entries || bytes > SMALL.bytes) return false;
    }
    return true;
  } catch {
    return false;
  }
}

async function flushEntries(top: Directory): Promise<void> {
  const slices = new Slices();
  const inTurn = (flush: () => Promise<void>): Promise<void> => threads.run([], flush);
  for (const step of walkTree(top)) {
    await slices.step();
    if (step.kind === 'enter') await inTurn(() => syncDirectory(step.entry.pinnedPath));
    else if (step.kind === 'leaf' && step.entry.stats.isFile()) await inTurn(() => flushFile(step.entry));
  }
  for (const path of [top.pinnedPath, dirname(top.shownPath)]) await inTurn(() => syncDirectory(path));
}

async function flushFile({ pinnedPath }: Entry): Promise<void> {
  // Windows flushes only what is open for writing. `O_NONBLOCK` keeps a lease of the task from holding the thread.
  const file = await open(pinnedPath, process.platform === 'win32' ? 'r+' : constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Node.js lacks `syncfs`. Callers that arrive during one run of the program share the next. */
async function flushFileSystem({ stats, pinnedPath }: Directory): Promise<void> {
  const batches =
    fileSystems.get(stats.dev) ??
    new Batches<string>({ collect: async () => undefined, run: ([path = '']) => runProgram('sync', ['-f', path]) });
  fileSystems.set(stats.dev, batches);
  const failure = await batches.add(pinnedPath);
  if (failure !== undefined) throw failure as Error;
}
