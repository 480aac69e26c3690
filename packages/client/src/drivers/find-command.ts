import { requireMounts } from '@steppe/runtime/internal';
import { delimiter, isAbsolute, join } from 'node:path';
import { isExecutable, isFile } from '../host/file-checks.js';
import type { TaskStart } from './task-driver.js';

/**
 * Finds the file of a command like Nomad: files in the task's directory take precedence over the machine's, even for an
 * absolute path. Returns the command unchanged if there is none, so that the system reports the error.
 * @param searchPath - the agent's `PATH`, searched after the task's own
 */
export async function findCommand(
  command: string,
  { taskFolder, env }: Pick<TaskStart, 'taskFolder' | 'env'>,
  searchPath = process.env['PATH'] ?? '',
): Promise<string> {
  const exists = async (path: string): Promise<boolean> => {
    await requireMounts(path);
    return isFile(path);
  };
  for (const path of [join(taskFolder, 'local', command), join(taskFolder, command)])
    if (await exists(path)) return path;
  if (command.includes('/')) return command;
  let fallback: string | undefined;
  for (const directory of [env['PATH'] ?? '', searchPath].flatMap((path) => path.split(delimiter)).filter(isAbsolute)) {
    const file = join(directory, command);
    if (!(await exists(file))) continue;
    if (isExecutable(file)) return file;
    // A non-executable file does not shadow a program, but is the fallback: it may be the task's, and be made executable.
    fallback ??= file;
  }
  return fallback ?? command;
}
