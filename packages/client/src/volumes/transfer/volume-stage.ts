// Replaces the files of a volume in such a way that it is wholly old or wholly new whenever anybody can use it.
// The volume may be a mount point, so its entries are moved one by one, and a directory inside of it records how far
// that has come. Its subdirectories are, in this order:
//   incoming    is being unpacked, and is discarded after an interruption
//   old         receives the volume's entries, which are moved back after an interruption
//   installing  is what `incoming` is renamed to, which commits the restore. Its entries move into the volume
//   discarded   is what `old` is renamed to before it is deleted
//   held        exists while no task may start on the volume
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
    await removeTree(volume, STAGE);
    await flush(volume);
  });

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
        stage.mkdir('old', PRIVATE);
        await flushTree(stage.pinnedPath);
        await using(stage.directory('old'), (old) => moveEntries(volume, old));
        stage.rename('incoming', stage, 'installing');
        await flush(stage);
      } finally {
        await settle(volume, stage);
      }
    }),
  );

async function settle(volume: Directory, stage: Directory): Promise<boolean> {
  const has = (name: string): boolean => stage.lstat(name) !== undefined;
  if (has('old')) {
    const isCommitted = has('installing');
    await using(stage.directory(isCommitted ? 'installing' : 'old'), async (source) => {
      await moveEntries(source, volume);
      if (isCommitted) finishDirectory(volume, source.stats);
    });
    await flush(volume);
    stage.rename('old', stage, 'discarded');
    await flush(stage);
  }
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
