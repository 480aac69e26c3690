// An app's `backup` command writes consistent copies of files, which the node then saves in place of the originals.
import { lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { runShell } from './run-command.js';

/** The directory of the copies, relative to the allocation's directory. It has a subdirectory for each volume. */
export const COPIES_DIRECTORY = 'tmp/backup';

/** What can become of a `backup` command. No description quotes its output, which may hold secrets. */
export const BACKUP_OUTCOMES = {
  ready: '',
  failed: 'Its "backup" command has failed.',
  stray: 'Its "backup" command has written a file outside of $STEPPE_BACKUP_DIR/VOLUME, which would not be saved.',
  empty: 'Its "backup" command has written only empty files.',
  printed:
    'Its "backup" command has printed output, which would not be saved, and has written no file to $STEPPE_BACKUP_DIR/VOLUME. Send a dump to a file there, and messages to standard error.',
};

export const copiesDirectory = (): string => join(process.env['NOMAD_ALLOC_DIR'] ?? '.', COPIES_DIRECTORY);

/** Runs the command, and checks that everything it has produced will be saved. */
export async function makeCopies(
  helper: string,
  line: string,
  volumes: readonly string[],
): Promise<keyof typeof BACKUP_OUTCOMES> {
  const directory = copiesDirectory();
  for (const volume of volumes) mkdirSync(join(directory, volume), { recursive: true });
  Object.assign(process.env, { STEPPE_BACKUP_DIR: directory, NODE_OPTIONS: process.env['APP_NODE_OPTIONS'] ?? '' });
  let hasPrinted = false;
  if ((await runShell(helper, line, () => (hasPrinted = true))) !== 0) return 'failed';
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => join(parentPath, name));
  const isSaved = (file: string): boolean => volumes.some((name) => relative(directory, file).startsWith(name + sep));
  if (!files.every(isSaved)) return 'stray';
  if (files.length === 0) return hasPrinted ? 'printed' : 'ready';
  return files.every((file) => lstatSync(file, { throwIfNoEntry: false })?.size === 0) ? 'empty' : 'ready';
}
