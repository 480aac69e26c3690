import { listNamesSync, moveContents, OWN_FOLDER, repairContents, repairEntry } from '@steppe/client/internal';
import { moveEntry, openBelow, removeTree, using, type DescendOptions, type Directory } from '@steppe/client/files';
import type { DownloadRequest } from '../download/download-request.js';
import { openDestination } from './open-destination.js';

/**
 * Moves a download to its destination, replacing files and merging directories, and removes what is left.
 * @param staged - the staging directory, below the request's temporary directory
 */
export async function placeDownload(staged: readonly string[], request: DownloadRequest): Promise<void> {
  try {
    await using(openBelow(request.temporaryFolder, staged), (files) => place(files, request));
  } catch (error) {
    // The task has put something else in place of the destination.
    if (request.isRepair !== true || (error as NodeJS.ErrnoException).code !== 'ENOTDIR') throw error;
  } finally {
    await using(openBelow(request.temporaryFolder, []), (temporary) => removeTree(temporary, staged[0] ?? ''));
  }
}

async function place(
  files: Directory,
  { destination, isFile, isRepair = false, owner }: DownloadRequest,
): Promise<void> {
  const options: DescendOptions = { create: true, owner };
  const { root, path } = destination;
  if (!isFile) {
    if (path.length === 0 && files.lstat(OWN_FOLDER) !== undefined) throw reservedName();
    return using(openDestination(destination, options), (target) =>
      (isRepair ? repairContents : moveContents)(files, target),
    );
  }
  const [only, other] = files.names();
  if (only === undefined || other !== undefined || files.lstat(only)?.isFile() !== true) {
    throw new Error(`expected a single file: ${listNamesSync(files, 3).toSorted().join(', ')}`);
  }
  const name = path.at(-1);
  if (name === undefined) throw new Error('the destination is a directory');
  const parent = openDestination({ root, path: path.slice(0, -1) }, options);
  await using(parent, () => (isRepair ? repairEntry : moveEntry)(files, only, parent, name));
}

export const reservedName = (): Error => new Error(`the name ${OWN_FOLDER} is reserved for the agent`);
