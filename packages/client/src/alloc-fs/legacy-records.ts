import { basename, dirname } from 'node:path';
import { ifPresent, openBelow, using, type Directory } from './directory.js';
import { OWN_FOLDER } from './records.js';
import { readRegularSync } from './regular-file.js';

const MAX_RECORD_BYTES = 64 * 1_024;

/** Opens the directory inside a task's own in which earlier releases kept their records; `undefined` without one. */
export const openLegacyRecords = (taskDir: string): Directory | undefined =>
  ifPresent(() => openBelow(dirname(taskDir), [basename(taskDir), OWN_FOLDER]));

/** Reads such a record as JSON; `undefined` if that fails. The job may have written it, so verify what it says. */
export function readLegacyRecord(taskDir: string, name: string): unknown {
  try {
    const directory = openLegacyRecords(taskDir);
    if (directory === undefined) return undefined;
    const bytes = using(directory, () =>
      using(directory.entry(name), (file) => readRegularSync(file, MAX_RECORD_BYTES)),
    );
    return JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
}
