import { lstatSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { namesBelow } from '../../alloc-fs/resolve-path.js';
import { clientError } from '../../errors.js';
import { RESOLVER_DIRS } from '../resolver-file.js';

/** Directories of the node with programs and libraries. */
const PROGRAM_DIRS = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64'];
const DEFAULT_DIRS = [...PROGRAM_DIRS, '/etc', ...RESOLVER_DIRS];
/** Directories that the driver mounts itself. */
const OWN_DIRECTORY = /^\/(alloc|local|secrets|tmp|proc|dev|sys)(\/|$)/;
/** Levels and symlinks in one path. All paths of a task are looked up in one turn of the event loop. */
const MAX_STEPS = 64;
const MAX_PATH_LENGTH = 4_096;

/** A directory or file of the node, and where a task sees it. */
export interface Bind {
  readonly source: string;
  readonly target: string;
  /** Whether the operator has named only its parent directory. */
  readonly isImplicit?: boolean;
  /** Whether the task gets a copy of the file, because its user could not read the original. */
  readonly isCopied?: boolean;
}

/** The part of the node's own files that appears in a root directory. No task can change them. */
export class SystemView {
  /** Parents first. */
  readonly binds: readonly Bind[];
  /** Symlinks such as `/bin`, with their targets. */
  readonly links: ReadonlyMap<string, string>;

  private constructor(binds: readonly Bind[], links: ReadonlyMap<string, string> = new Map()) {
    this.binds = binds.toSorted((a, b) => a.target.length - b.target.length);
    this.links = links;
  }

  /** Only the programs and libraries. */
  static ofPrograms(): SystemView {
    return SystemView.#fromPaths(PROGRAM_DIRS);
  }

  /**
   * @param chrootEnv - maps host paths to paths in the task, skipping missing ones; default: the system's directories
   */
  static ofTask(chrootEnv: Readonly<Record<string, string>> | undefined): SystemView {
    if (chrootEnv === undefined) return SystemView.#fromPaths(DEFAULT_DIRS);
    const given = Object.entries(chrootEnv).flatMap(([path, target]) =>
      resolveRealPaths([path]).map((source) => ({ source, target: posix.resolve('/', target) })),
    );
    const links = new Map<string, string>();
    const binds: Bind[] = [];
    for (const bind of given.flatMap(spreadOverRoot).filter(({ target }) => !OWN_DIRECTORY.test(target))) {
      const link = linkAt(bind.source);
      if (link === undefined) binds.push(bind);
      else links.set(bind.target, link);
    }
    return new SystemView(binds, links);
  }

  static #fromPaths(paths: readonly string[]): SystemView {
    const links = new Map<string, string>();
    const binds: Bind[] = [];
    for (const path of paths) {
      const link = linkAt(path);
      if (link !== undefined) links.set(path, link);
      else binds.push(...resolveRealPaths([path]).map((source) => ({ source, target: path })));
    }
    return new SystemView(binds, links);
  }

  /** A view with more files and symlinks. It leaves out the symlinks that would be in a mounted directory. */
  with(binds: readonly Bind[], links: readonly (readonly [path: string, target: string])[]): SystemView {
    const free = links
      .map(([path, target]) => [this.resolve(path), target] as const)
      .filter(([path]) => this.onNode(path) === undefined && !OWN_DIRECTORY.test(path));
    return new SystemView([...this.binds, ...binds], new Map([...this.links, ...free]));
  }

  /** Follows the symlinks in a path as the task would. From outside, an absolute one would lead to the node's files. @throws DRIVER_START_REFUSED */
  resolve(path: string): string {
    if (path.length > MAX_PATH_LENGTH) throw refused(`a path has more than ${MAX_PATH_LENGTH} characters`);
    const left = path.split('/');
    let reached = '/';
    for (let name = left.shift(), steps = 0; name !== undefined; name = left.shift(), steps += 1) {
      if (steps > MAX_STEPS) throw refused(`${path} has too many links or levels`);
      const next = posix.join(reached, name);
      const link = this.links.get(next) ?? linkAt(this.onNode(next));
      if (link === undefined) {
        reached = next;
        continue;
      }
      if (posix.isAbsolute(link)) reached = '/';
      left.unshift(...link.split('/'));
    }
    return reached;
  }

  /** The node's path for a resolved path of the task; `undefined` if it is not part of this view. */
  onNode(path: string): string | undefined {
    const bind = this.binds.findLast(({ target }) => isAtOrBelow(target, path));
    return bind === undefined ? undefined : posix.join(bind.source, posix.relative(bind.target, path));
  }

  /** Whether a path is the same file for the task as on the node. */
  showsOwn(path: string): boolean {
    const shown = this.onNode(path);
    return shown !== undefined && isLeaf(path) && resolveRealPaths([shown])[0] === resolveRealPaths([path])[0];
  }

  /** Whether a path leads to the same file as on the node, with the symlinks that the task sees. */
  reachesOwn(path: string): boolean {
    return this.hasFile(path) && this.onNode(this.resolve(path)) === resolveRealPaths([path])[0];
  }

  /** Whether the task finds a regular file at a path. */
  hasFile(path: string): boolean {
    return tryLstat(this.onNode(this.resolve(path)))?.isFile() === true;
  }

  /** Where paths of the node appear as part of a larger directory, parents first. */
  appearancesOf(paths: readonly string[]): readonly Bind[] {
    const found = [...new Set(resolveRealPaths(paths))].flatMap((source) =>
      this.binds.flatMap((bind) => {
        const names = namesBelow(bind.source, source);
        if (names === undefined || (names.length === 0 && bind.isImplicit !== true)) return [];
        return [{ source, target: posix.join(bind.target, ...names) }];
      }),
    );
    return found.toSorted((a, b) => a.target.length - b.target.length);
  }
}

/** The root directory must stay writable, so it gets the entries of a directory instead of the directory. */
function spreadOverRoot(bind: Bind): readonly Bind[] {
  if (bind.target !== '/') return [bind];
  const names = attempt(() => readdirSync(bind.source)) ?? [];
  return names.map((name) => ({ source: posix.join(bind.source, name), target: `/${name}`, isImplicit: true }));
}

/** For absolute, normalized paths. */
export const isAtOrBelow = (directory: string, path: string): boolean =>
  directory === '/' || path === directory || path.startsWith(`${directory}/`);

const refused = (message: string): Error => clientError({ code: 'DRIVER_START_REFUSED' }, message);

/** Whether a path of the node leads to something other than a directory, such as a file or a socket. */
export const isLeaf = (path: string): boolean => tryLstat(resolveRealPaths([path])[0])?.isDirectory() === false;

const linkAt = (path: string | undefined): string | undefined =>
  path !== undefined && tryLstat(path)?.isSymbolicLink() === true ? readlinkSync(path) : undefined;

const tryLstat = (path: string | undefined) => (path === undefined ? undefined : attempt(() => lstatSync(path)));

/** Leaves out the paths that do not exist. */
export const resolveRealPaths = (paths: readonly string[]): readonly string[] =>
  paths.flatMap((path) => attempt(() => realpathSync(path)) ?? []);

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
