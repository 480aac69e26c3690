import { writeFile } from 'node:fs/promises';
import { UsageError } from '../shared/command.js';
import { requireNewFile } from '../shared/new-file.js';

const DEFAULT_TOP = 10;
/** Larger than any profile of an agent; limits the memory that a response can take. */
export const MAX_PROFILE_BYTES = 256 * 1_024 * 1_024;

/** File extensions by format. */
export const FILE_EXTENSIONS = {
  pprof: '.pb.gz',
  collapsed: '.collapsed.txt',
  cpuprofile: '.cpuprofile',
  html: '.html',
  speedscope: '.speedscope.json',
} as const;

export const TOP_FLAG = { kind: 'int', usage: 'number of functions to show, 0 for none; default 10' } as const;

/** @throws UsageError */
export function topOf({ top = DEFAULT_TOP }: { readonly top?: number }): number {
  if (top < 0) throw new UsageError(`-top must not be negative, got ${top}`);
  return top;
}

/** Saves a profile that only its owner can read. @throws an `Error` naming the file */
export async function saveProfile(file: string, bytes: Uint8Array): Promise<void> {
  await requireNewFile(file);
  await writeFile(file, bytes, { mode: 0o600, flag: 'wx' });
}
