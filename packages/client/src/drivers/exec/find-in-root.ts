import { isAbsolute, posix } from 'node:path';
import { Directory, hasCode, using } from '../../alloc-fs/directory.js';
import { resolvePath } from '../../alloc-fs/resolve-path.js';
import { isAtOrBelow, isLeaf, type Bind, type SystemView } from './system-view.js';

const PROGRAM_DIRS = ['/usr/local/bin', '/usr/bin', '/bin'];
/** The command is looked for in every volume. */
const MAX_STEPS = 64;

/** The contents of a task's root directory. */
export interface TaskRoot {
  readonly system: SystemView;
  readonly binds: readonly Bind[];
}

export interface FoundCommand {
  /** In the root of the task. */
  readonly path: string;
  /** On the node; `undefined` for a program of the system. */
  readonly source: string | undefined;
}

/**
 * Finds the file of a command in the root directory of a task. As in Nomad, `local` comes first, even for an absolute path.
 * @returns `undefined` if there is none
 */
export function findInRoot(command: string, { system, binds }: TaskRoot): FoundCommand | undefined {
  const ofTask = ['/local', '/', ...binds.map(({ target }) => target)];
  const candidates = isAbsolute(command)
    ? [posix.join('/local', posix.resolve(command)), posix.resolve(command)]
    : [...ofTask, ...(command.includes('/') ? [] : PROGRAM_DIRS)].map((directory) => posix.join(directory, command));
  const outerFirst = binds.toSorted((a, b) => a.target.length - b.target.length);
  for (const candidate of candidates) {
    const path = system.resolve(candidate);
    const bind = outerFirst.findLast(({ target }) => isAtOrBelow(target, path));
    if (bind === undefined) {
      if (system.hasFile(path)) return { path: candidate, source: undefined };
      continue;
    }
    const below = posix.relative(bind.target, path);
    if (mayBeFile(bind.source, below)) return { path: candidate, source: posix.join(bind.source, below) };
  }
  return undefined;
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
