import { createFileSync, makeDirectoryDurablySync, renameDurablySync, replaceFileSync } from '@steppe/runtime/internal';
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  fchownSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { systemCode } from '../errors.js';

/** Ends the names of files and directories that are not complete yet. */
const STAGED = '.staged';

/** Unlike `existsSync`, also true for a dangling link. */
export function isPresent(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch {
    return false;
  }
}

export function readIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemCode(error) ?? '')) return undefined;
    throw error;
  }
}

/** Creates a file that is either complete or absent, even after a crash. @throws EEXIST */
export function createFile(path: string, text: string, mode: number): void {
  createFileSync(path, text, { mode, temporary: path + STAGED });
}

/** Replaces a file at once. @param owner - for a file that root writes for another user */
export function replaceFile(path: string, text: string, mode: number, owner?: Owner): void {
  const prepare = (file: number): void => {
    if (owner !== undefined && process.geteuid?.() === 0) fchownSync(file, owner.uid, owner.gid);
  };
  replaceFileSync(path, text, { mode, prepare, temporary: path + STAGED });
}

/** Changes the text of a file, and keeps its mode, its owner and links to it. @returns whether the text was different */
export function rewriteFile(path: string, text: string): boolean {
  if (readFileSync(path, 'utf8') === text) return false;
  const stats = statSync(path);
  replaceFile(realpathSync(path), text, stats.mode & 0o777, stats);
  return true;
}

/** Creates a private directory that appears with all its files. @throws ENOTEMPTY */
export function createDirectory(path: string, files: Readonly<Record<string, string>>): void {
  const staged = path + STAGED;
  rmSync(staged, { recursive: true, force: true });
  mkdirSync(staged, { mode: 0o700 });
  try {
    for (const [name, text] of Object.entries(files)) replaceFile(join(staged, name), text, 0o600);
    renameDurablySync(staged, path);
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}

/** Keeps a file or directory under a dated name. @returns its new path */
export function moveAside(path: string, nowMs: number): string {
  const aside = `${path}.old-${new Date(nowMs).toISOString().replaceAll(/[-:]|\..*/g, '')}`;
  renameDurablySync(path, aside);
  return aside;
}

/** Creates a directory unless it exists. Only the last one of the path gets the mode. */
export function ensureDirectory(path: string, mode: number): void {
  makeDirectoryDurablySync(dirname(path));
  if (makeDirectoryDurablySync(path, mode)) chmodSync(path, mode);
}

/** Whether this process can write to a directory, or create it. */
export function isWritable(path: string): boolean {
  if (!existsSync(path)) return !isPresent(path) && isWritable(dirname(path));
  try {
    accessSync(path, constants.W_OK | constants.X_OK);
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** Whether every user can read a file. */
export function isPublic(path: string, bit = 0o004): boolean {
  return (statSync(path).mode & bit) !== 0 && (path === '/' || isPublic(dirname(path), 0o001));
}

interface Owner {
  readonly uid: number;
  readonly gid: number;
}
