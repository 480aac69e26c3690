import { isAbsolute, posix } from 'node:path';
import { Directory, hasCode, using } from '../../alloc-fs/directory.js';
import { resolvePath } from '../../alloc-fs/resolve-path.js';
import { clientError } from '../../errors.js';
import type { Bind, SystemView } from './system-view.js';
import { isAtOrBelow, isLeaf } from './system-view.js';

const PROGRAM_FOLDERS = ['/usr/local/bin', '/usr/bin', '/bin'];
/** The command is looked for in every volume. */
const MAX_STEPS = 64;

/**
 * Finds the file of a command in the root folder of a task. @returns its path there
 * @throws DRIVER_START_FAILED if there is none
 */
export function findInRoot(
  command: string,
  { system, binds }: { readonly system: SystemView; readonly binds: readonly Bind[] },
  task: string,
): string {
  const ofTask = ['/local', '/', ...binds.map(({ target }) => target)];
  const candidates = isAbsolute(command)
    ? [posix.resolve(command)]
    : [...ofTask, ...(command.includes('/') ? [] : PROGRAM_FOLDERS)].map((folder) => posix.join(folder, command));
  const found = candidates.find((candidate) => {
    const path = system.resolve(candidate);
    const bind = binds.findLast(({ target }) => isAtOrBelow(target, path));
    return bind === undefined ? system.hasFile(path) : mayBeFile(bind.source, posix.relative(bind.target, path));
  });
  if (found !== undefined) return found;
  throw clientError({ code: 'DRIVER_START_FAILED', task }, `file ${command} not found under path`);
}

/** A symlink that leads elsewhere, such as a virtual environment's `python`, can only be followed inside the task. */
function mayBeFile(source: string, path: string): boolean {
  if (path === '') return isLeaf(source);
  try {
    const { entry } = using(Directory.open(source), (root) => resolvePath(root, path, { maxSteps: MAX_STEPS }));
    return using(entry, ({ stats }) => stats.isFile());
  } catch (error) {
    return hasCode(error, 'EXDEV', 'ELOOP');
  }
}
