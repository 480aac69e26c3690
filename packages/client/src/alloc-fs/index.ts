/**
 * Access to the directories of allocations. A task can change them at any moment, so every operation is relative to an
 * open directory, follows no symlink, and reads only regular files of bounded size.
 * @packageDocumentation
 */
export { Directory, Entry, openBelow, using } from './directory.js';
export type { DescendOptions, EntryName, FileOwner } from './directory.js';
export { moveEntry } from './move-tree.js';
export { recordsDirectory } from './records.js';
export { readRegular, updateFile } from './regular-file.js';
export type { FileAttributes } from './regular-file.js';
export { removeTree } from './remove-tree.js';
export { resolvePath } from './resolve-path.js';
export type { ResolvedPath, ResolveOptions } from './resolve-path.js';
