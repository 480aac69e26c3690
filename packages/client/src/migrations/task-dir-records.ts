import { basename, dirname } from 'node:path';
import { ifPresent, openBelow, using, type Directory } from '../alloc-fs/directory.js';
import { OWN_FOLDER } from '../alloc-fs/records.js';
import { readRegularSync } from '../alloc-fs/regular-file.js';

const MAX_RECORD_BYTES = 64 * 1_024;

/** Opens the directory inside a task's own in which 0.1.0 kept its records; `undefined` without one. */
export const openTaskDirRecords = (taskDir: string): Directory | undefined =>
  ifPresent(() => openBelow(dirname(taskDir), [basename(taskDir), OWN_FOLDER]));

/** Reads such a record as JSON; `undefined` if that fails. The job may have written it, so verify what it says. */
export function readTaskDirRecord(taskDir: string, name: string): unknown {
  try {
    const directory = openTaskDirRecords(taskDir);
    if (directory === undefined) return undefined;
    const bytes = using(directory, () =>
      using(directory.entry(name), (file) => readRegularSync(file, MAX_RECORD_BYTES)),
    );
    return JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
}
