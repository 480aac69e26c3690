import { openBelow, openRegular, resolvePath, using } from '@steppe/client/files';
import { basename, dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { startRefused } from '../errors.js';

/** Opens an archive with an image in the directory of a task. Rejects with DRIVER_START_REFUSED. */
export async function openArchive(taskDir: string, file: string): Promise<Readable> {
  try {
    const { entry } = using(openBelow(dirname(taskDir), [basename(taskDir)]), (task) => resolvePath(task, file));
    // Ends at its present size, even if another task keeps writing to it.
    return (await using(entry, openRegular)).createReadStream({ end: Math.max(0, entry.stats.size - 1) });
  } catch (error) {
    const isOutside = (error as NodeJS.ErrnoException).code === 'EXDEV';
    if (isOutside) throw startRefused(`cannot load an image from outside of the task: ${file}`);
    throw startRefused(`cannot load the image: the task has no file ${JSON.stringify(file)}`, error);
  }
}
