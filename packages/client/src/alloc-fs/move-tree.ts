import { readlinkSync, symlinkSync } from 'node:fs';
import { hasCode, systemError, using, type Directory, type EntryName } from './directory.js';
import { Slices } from './listing.js';
import { openRegular, replaceFile } from './regular-file.js';
import { isTorn } from './torn-file.js';

/** Bounds the open directories while two trees are merged. */
const MAX_DEPTH = 128;
const OWNER_ALL = 0o700;

interface Walk {
  readonly slices: Slices;
  readonly depth: number;
  readonly isRepair?: boolean;
}

/**
 * Moves the contents of one directory into another. Directories are merged, and anything else is replaced.
 * @throws EISDIR if a file would replace a directory
 */
export const moveContents = (source: Directory, target: Directory): Promise<void> =>
  merge(source, target, { slices: new Slices(), depth: 0 });

/** Moves one entry, like {@link moveContents}. */
export const moveEntry = (source: Directory, name: EntryName, target: Directory, newName: EntryName): Promise<void> =>
  move([source, name], [target, newName], { slices: new Slices(), depth: 0 });

/** Like {@link moveContents}, but moves only what the target lacks, or what a power cut has torn there. */
export const repairContents: typeof moveContents = (source, target) =>
  merge(source, target, { slices: new Slices(), depth: 0, isRepair: true });

/** Repairs one entry, like {@link repairContents}. */
export const repairEntry: typeof moveEntry = (source, name, target, newName) =>
  move([source, name], [target, newName], { slices: new Slices(), depth: 0, isRepair: true });

type Location = readonly [directory: Directory, name: EntryName];

async function merge(source: Directory, target: Directory, { depth, ...walk }: Walk): Promise<void> {
  if (depth > MAX_DEPTH) throw systemError('ELOOP', `${target.shownPath} has more than ${MAX_DEPTH} levels`);
  for (const name of source.names()) await move([source, name], [target, name], { ...walk, depth: depth + 1 });
}

async function move(from: Location, to: Location, walk: Walk): Promise<void> {
  const [[source, name], [target, newName]] = [from, to];
  await walk.slices.step();
  if (walk.isRepair === true && !(await prepareRepair(from, to))) return;
  const stats = source.lstat(name);
  if (stats?.isDirectory() !== true || (stats.mode & OWNER_ALL) === OWNER_ALL) return moveWritable(from, to, walk);
  // Only root can move or empty a read-only directory.
  using(source.directory(name), (directory) => directory.chmod(stats.mode | OWNER_ALL));
  const isNew = target.lstat(newName)?.isDirectory() !== true;
  await moveWritable(from, to, walk);
  if (isNew) using(target.directory(newName), (directory) => directory.chmod(stats.mode));
}

/** @returns whether the entry has to be moved. It then has the permissions that the task gave to the torn file. */
async function prepareRepair([source, name]: Location, [target, newName]: Location): Promise<boolean> {
  if (target.lstat(newName) === undefined) return true;
  return using(target.entry(newName), (present) =>
    using(source.entry(name), async (original) => {
      if (present.stats.isDirectory()) return original.stats.isDirectory();
      if (!(await isTorn(present, original))) return false;
      if (!original.isLink) {
        if (process.getuid?.() === 0) original.chown(present.stats);
        original.chmod(present.stats.mode & 0o777);
      }
      return true;
    }),
  );
}

async function moveWritable(from: Location, to: Location, walk: Walk): Promise<void> {
  const [[source, name], [target, newName]] = [from, to];
  if (target.lstat(newName)?.isDirectory() === true) {
    if (source.lstat(name)?.isDirectory() === true) return mergeInto(from, to, walk);
    throw systemError('EISDIR', `${newName.toString()} is a directory`);
  }
  await target.unlink(newName);
  try {
    source.rename(name, target, newName);
  } catch (error) {
    if (!hasCode(error, 'EXDEV')) throw error;
    await copy(from, to, walk);
  }
}

const mergeInto = ([source, name]: Location, [target, newName]: Location, walk: Walk): Promise<void> =>
  using(source.directory(name), (from) =>
    using(target.directory(newName), async (to) => {
      // Only root can repair the files of a read-only directory.
      const isLocked = walk.isRepair === true && (to.stats.mode & OWNER_ALL) !== OWNER_ALL;
      if (isLocked) to.chmod(to.stats.mode | OWNER_ALL);
      await merge(from, to, walk).finally(() => isLocked && to.chmod(to.stats.mode));
    }),
  );

/** For a target on another file system, such as the tmpfs of `secrets`. The source stays. */
function copy(from: Location, to: Location, walk: Walk): Promise<void> {
  const [[source, name], [target, newName]] = [from, to];
  return using(source.entry(name), async (entry) => {
    const { stats } = entry;
    if (stats.isSymbolicLink()) {
      const link = source.call(() => readlinkSync(source.pathOf(name), 'buffer'));
      return target.call(() => symlinkSync(link, target.pathOf(newName)));
    }
    if (stats.isDirectory()) {
      target.mkdir(newName, stats.mode);
      using(target.directory(newName), (made) => made.chown(stats));
      return mergeInto(from, to, walk);
    }
    const file = await openRegular(entry);
    try {
      await replaceFile(target, newName, file.createReadStream({ autoClose: false }), stats);
    } finally {
      await file.close();
    }
  });
}
