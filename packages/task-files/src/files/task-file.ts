import {
  openBelow,
  readRegular,
  updateFile,
  using,
  type Directory,
  type FileAttributes,
  type FileOwner,
} from '@steppe/client/files';
import { basename, dirname } from 'node:path';
import { splitTaskPath, type TaskPath } from './task-path.js';

/** The largest file that a template can read, or have as its source. */
const MAX_FILE_MIB = 32;

/** A file that is too large to be read. */
export class FileTooLarge extends Error {}

/**
 * Writes a file of a task atomically, unless it has the same content. With `keepInode`, the old file is overwritten in
 * place.
 * @param owner - the owner of new directories, and of the file unless its attributes name another user
 * @returns whether the content is new
 */
export async function writeTaskFile(
  place: TaskPath,
  content: Uint8Array,
  { uid, gid, ...rest }: FileAttributes & { readonly keepInode?: boolean },
  owner?: FileOwner,
): Promise<boolean> {
  const { name } = splitTaskPath(place);
  if (name === '') throw new Error('the destination is a directory');
  const attributes = { ...rest, uid: uid ?? owner?.uid, gid: gid ?? owner?.gid };
  return using(openParent(place, { create: true, owner }), (parent) => updateFile(parent, name, content, attributes));
}

/** Reads a file of a task; `undefined` if there is no regular file. Rejects with {@link FileTooLarge}. */
export async function readTaskFile(place: TaskPath): Promise<Buffer | undefined> {
  try {
    const file = using(openParent(place), (parent) => parent.entry(splitTaskPath(place).name));
    return await using(file, () => readRegular(file, MAX_FILE_MIB * 1_024 * 1_024));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EFBIG') return undefined;
    throw new FileTooLarge(`${place.path} is larger than ${MAX_FILE_MIB} MiB`, { cause: error });
  }
}

function openParent(place: TaskPath, options?: Parameters<typeof openBelow>[2]): Directory {
  const { root } = place;
  return openBelow(
    dirname(root),
    [...(root === '/' ? [] : [basename(root)]), ...splitTaskPath(place).directories],
    options,
  );
}
