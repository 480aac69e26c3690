import { captureProgram } from '@steppe/runtime/internal';
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { isFile } from '../../host/file-checks.js';
import type { Bind, SystemView } from '../exec/system-view.js';

/** Files keep their paths below this directory, because they find each other by relative paths. */
const FILES_DIR = '/.steppe/files';
/** The directory with `node` in a sandbox. */
export const NODE_BIN_DIR = '/.steppe/bin';
const LIST_LIBRARIES = String.raw`process.report.getReport().sharedObjects.join('\n')`;
const RELATIVE_IMPORT = /(?<=["'])\.\.?\/[\w./-]{1,200}(?=["'])/g;

/** Where a sandbox has a file that {@link NodeInstallation} has added. */
export const pathInSandbox = (path: string): string => posix.join(FILES_DIR, path);

/** The files of the agent's Node.js. A sandbox gets them one by one, because their directory may be somebody's home. */
export class NodeInstallation {
  #libraries: { readonly changedMs: number; readonly paths: Promise<readonly string[]> } | undefined;

  /** Adds the files that a view needs to run Node.js with a program of the driver. */
  async addTo(system: SystemView, program: string): Promise<SystemView> {
    const isMissing = (path: string): boolean => !system.reachesOwn(path) || !isPublic(realpathSync(path));
    const node = process.execPath;
    const libraries = (await this.#listLibraries()).filter(isMissing);
    const files = [...[node].filter(isMissing), ...libraries, ...readImports(program)];
    return system.with(files.map(bindOf), [
      [posix.join(NODE_BIN_DIR, 'node'), files.includes(node) ? pathInSandbox(node) : node],
      // Some builds name their loader and their libraries by absolute paths.
      ...libraries.map((path) => [path, pathInSandbox(path)] as const),
    ]);
  }

  /** Asks a new process, because the agent has loaded addons too, and Node.js may have been upgraded since its start. */
  #listLibraries(): Promise<readonly string[]> {
    const changedMs = statSync(process.execPath).ctimeMs;
    if (this.#libraries?.changedMs === changedMs) return this.#libraries.paths;
    const paths = captureProgram(process.execPath, ['-p', LIST_LIBRARIES], { env: {}, cwd: '/', timeoutMs: 60_000 })
      .then(({ stdout, stderr, failure }) => {
        if (failure !== undefined) throw new Error(`cannot list the libraries of Node.js: ${stderr || failure}`);
        return stdout
          .toString()
          .split('\n')
          .filter((path) => posix.isAbsolute(path) && path !== process.execPath);
      })
      .catch((error: unknown) => {
        this.#libraries = undefined;
        throw error;
      });
    this.#libraries = { changedMs, paths };
    return paths;
  }
}

/** A module, and those that it imports by relative paths, such as the chunks of a bundle. */
function readImports(program: string): ReadonlySet<string> {
  const files = new Set([program]);
  for (const file of files) {
    for (const [name] of readFileSync(file, 'utf8').matchAll(RELATIVE_IMPORT)) {
      const path = posix.join(posix.dirname(file), name);
      if (/\.[cm]?js$/.test(path) && isFile(path)) files.add(path);
    }
  }
  return files;
}

const bindOf = (path: string): Bind => ({
  source: realpathSync(path),
  target: pathInSandbox(path),
  isCopied: !isOpenToOthers(path),
});

/** Whether all users may read and execute it as its owner may. */
function isOpenToOthers(path: string): boolean {
  const { mode } = statSync(path);
  return ((mode >> 6) & ~mode & 0o5) === 0;
}

const isPublic = (path: string): boolean => path === '/' || (isOpenToOthers(path) && isPublic(posix.dirname(path)));
