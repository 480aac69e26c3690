import { delimiter, isAbsolute, join } from 'node:path';
import { isExecutable, isFile } from '../host/file-checks.js';
import type { TaskStart } from './task-driver.js';

/**
 * Finds the file of a command like Nomad: files in the task's directory take precedence over the machine's, even for an
 * absolute path. Returns the command unchanged if there is none, so that the system reports the error.
 * @param searchPath - the agent's `PATH`, searched after the task's own
 */
export function findCommand(
  command: string,
  { taskFolder, env }: Pick<TaskStart, 'taskFolder' | 'env'>,
  searchPath = process.env['PATH'] ?? '',
): string {
  const ofTask = [join(taskFolder, 'local', command), join(taskFolder, command)].find(isFile);
  if (ofTask !== undefined || command.includes('/')) return ofTask ?? command;
  const ofMachine = [env['PATH'] ?? '', searchPath].flatMap((path) => path.split(delimiter)).filter(isAbsolute);
  const files = ofMachine.map((directory) => join(directory, command)).filter(isFile);
  // A non-executable file does not shadow a program, but is the fallback: it may be the task's, and be made executable.
  return files.find(isExecutable) ?? files[0] ?? command;
}
