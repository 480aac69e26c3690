import { statSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import type { TaskStart } from './task-driver.js';

/**
 * Finds the file of a command like Nomad: files in the task's folder take precedence over the machine's. Returns the
 * command unchanged if there is none, so that the system reports the error.
 * @param searchPath - the agent's `PATH`, searched after the task's own
 */
export function findCommand(
  command: string,
  { taskFolder, env }: Pick<TaskStart, 'taskFolder' | 'env'>,
  searchPath = process.env['PATH'] ?? '',
): string {
  if (isAbsolute(command)) return command;
  const ofMachine = [env['PATH'] ?? '', searchPath].flatMap((path) => path.split(delimiter)).filter(isAbsolute);
  const folders = [join(taskFolder, 'local'), taskFolder, ...(command.includes('/') ? [] : ofMachine)];
  return folders.map((folder) => join(folder, command)).find(isFile) ?? command;
}

/** Follows symlinks, so it only suits programs that run without isolation. */
export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
