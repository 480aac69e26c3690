// Replaces the files of a volume in such a way that it is wholly old or wholly new whenever anybody can use it.
// The volume may be a mount point, so its entries are moved one by one, and a directory inside of it records how far
// that has come. Its subdirectories are, in this order:
//   incoming    is being unpacked, and is discarded after an interruption
//   old         receives the volume's entries, which are moved back after an interruption
//   installing  is what `incoming` is renamed to, which commits the restore. Its entries move into the volume
//   previous    is what `old` is renamed to if the new files are a dump. It stays until that dump has been loaded
//   discarded   is what `old` is renamed to before it is deleted
//   held        exists while no task may start on the volume
import { DUMP_FILE } from '@steppe/domain/internal';
import { syncDirectory } from '@steppe/runtime/internal';
import { Directory, hasCode, ifPresent, using } from '../../alloc-fs/directory.js';
import { finishDirectory } from '../../alloc-fs/disk/attributes.js';
import { flushTree } from '../../alloc-fs/flush-tree.js';
import { Slices } from '../../alloc-fs/listing.js';
import { removeTree } from '../../alloc-fs/remove-tree.js';

const STAGE = '.steppe-restore';
const PRIVATE = 0o700;
const OWN_NAMES = [STAGE, 'lost+found'].map((name) => Buffer.from(name));

/** Whether a name at the top of a volume is no part of its data. */
export const isOwnEntry = (name: Buffer): boolean => OWN_NAMES.some((own) => own.equals(name));

export function hasData(volume: Directory): boolean {
  for (const name of volume.names()) if (!isOwnEntry(name)) return true;
  return false;
}

export const hasDump = (volume: Directory): boolean => volume.lstat(DUMP_FILE) !== undefined;

/** Keeps tasks from starting on a volume, also after a power cut. */
export async function holdVolume(path: string): Promise<void> {
  await using(Directory.open(path), async (volume) => {
    if (!isStage(volume)) await removeTree(volume, STAGE);
    volume.mkdir(STAGE, PRIVATE);
    await withStage(volume, async (stage) => {
      stage.mkdir('held');
      await flush(stage, volume);
    });
  });
}

/** Ends a hold. The stage must be settled. */
export const releaseVolume = (path: string): Promise<void> =>
  using(Directory.open(path), async (volume) => {
    if (isStage(volume) && hasDump(volume))
      await withStage(volume, (stage) => removeTree(stage, 'held').then(() => flush(stage)));
    else await removeTree(volume, STAGE);
    await flush(volume);
  });

/** Deletes the files that a dump has replaced. */
export async function discardPrevious(volume: Directory): Promise<void> {
  if (isStage(volume)) await withStage(volume, (stage) => removeTree(stage, 'previous'));
}

/** Completes or undoes an interrupted replacement. @returns whether the volume is held */
export async function settleVolume(path: string): Promise<boolean> {
  const volume = ifPresent(() => Directory.open(path));
  if (volume === undefined) return false;
  return using(volume, async () => isStage(volume) && withStage(volume, (stage) => settle(volume, stage)));
}

/** Replaces the files of a held volume with those that `unpack` writes. If that fails, the volume stays as it was. */
export const replaceFiles = (
  path: string,
  unpack: (incoming: Directory, volume: Directory) => Promise<void>,
): Promise<void> =>
  using(Directory.open(path), (volume) =>
    withStage(volume, async (stage) => {
      try {
        await using(stage.descend(['incoming'], { create: true }), (incoming) => unpack(incoming, volume));
        await commit(volume, stage, 'incoming');
      } finally {
        await settle(volume, stage);
      }
    }),
  );

/** Gives a held volume the files that a dump has replaced, if it has had any. */
export const revertDump = (path: string): Promise<void> =>
  using(Directory.open(path), (volume) =>
    withStage(volume, async (stage) => {
      if (stage.lstat('previous') === undefined) return;
      try {
        await commit(volume, stage, 'previous');
      } finally {
        await settle(volume, stage);
      }
    }),
  );

async function commit(volume: Directory, stage: Directory, source: 'incoming' | 'previous'): Promise<void> {
  stage.mkdir('old', PRIVATE);
  // If it is kept, it passes the owner and the mode of the volume on.
  using(stage.directory('old'), (old) => finishDirectory(old, volume.stats));
  await flushTree(stage.pinnedPath);
  await using(stage.directory('old'), (old) => moveEntries(volume, old));
  stage.rename(source, stage, 'installing');
  await flush(stage);
}

async function settle(volume: Directory, stage: Directory): Promise<boolean> {
  const has = (name: string): boolean => stage.lstat(name) !== undefined;
  if (has('old')) {
    const isCommitted = has('installing');
    await using(stage.directory(isCommitted ? 'installing' : 'old'), async (source) => {
      await moveEntries(source, volume);
      if (isCommitted) finishDirectory(volume, source.stats);
    });
    await flush(volume);
    // After a load that has failed, the files from before the first dump are the ones to keep.
    const isKept = hasDump(volume) && !has('previous') && using(stage.directory('old'), hasData);
    stage.rename('old', stage, isKept ? 'previous' : 'discarded');
    await flush(stage);
  }
  if (!hasDump(volume)) await removeTree(stage, 'previous');
  for (const name of ['incoming', 'installing', 'discarded']) await removeTree(stage, name);
  return has('held');
}

async function moveEntries(from: Directory, to: Directory): Promise<void> {
  const slices = new Slices();
  for (const name of from.names()) {
    await slices.step();
    if (isOwnEntry(name)) continue;
    try {
      from.rename(name, to, name);
    } catch (error) {
      if (!hasCode(error, 'EACCES')) throw error;
      // An agent that is not root can give a directory another parent only if it may write to it.
      using(from.directory(name), (directory) => {
        directory.chmod(PRIVATE);
        from.rename(name, to, name);
        directory.chmod(directory.stats.mode);
      });
    }
  }
  await flush(to, from);
}

/** A task owns the volume, so it can put anything at that name. Only a private directory of the agent counts. */
function isStage(volume: Directory): boolean {
  const stats = volume.lstat(STAGE);
  return stats?.isDirectory() === true && stats.uid === process.getuid?.() && (stats.mode & 0o777) === PRIVATE;
}

function withStage<T>(volume: Directory, action: (stage: Directory) => Promise<T>): Promise<T> {
  if (!isStage(volume)) throw new Error(`a task has removed ${STAGE} from the volume`);
  return using(volume.directory(STAGE), action);
}

async function flush(...directories: readonly Directory[]): Promise<void> {
  for (const { pinnedPath } of directories) await syncDirectory(pinnedPath);
}
