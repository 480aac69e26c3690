import { decodeText } from '@steppe/values';
import { isUrl, URL_NOT_READ } from '@steppe/values/internal';
import { readdirSync, readFileSync, statSync } from 'node:fs';

/** The disk access that loading a configuration needs. */
export interface ConfigFiles {
  /** Returns the text without a byte order mark, in any Unicode encoding. */
  readFile(path: string): string;
  /** Names of the regular files directly inside a directory. */
  listFiles(directory: string): readonly string[];
  isFolder(path: string): boolean;
}

/**
 * Synchronous, because an agent can do nothing before it has its configuration. Errors have the same form as in Nomad:
 * `stat /etc/steppe: no such file or directory`.
 */
export const diskFiles: ConfigFiles = {
  readFile: (path) => withPathError('open', path, () => decodeText(readFileSync(path))),
  listFiles: (directory) =>
    withPathError('open', directory, () =>
      readdirSync(directory, { withFileTypes: true })
        .filter((entry) => entry.isFile() || entry.isSymbolicLink())
        .map((entry) => entry.name),
    ),
  isFolder: (path) => withPathError('stat', path, () => statSync(path).isDirectory()),
};

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EISDIR: 'is a directory',
};

function withPathError<T>(call: string, path: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' && isUrl(path)) throw new Error(URL_NOT_READ, { cause: error });
    const reason = REASONS[code];
    throw reason === undefined ? error : new Error(`${call} ${path}: ${reason}`, { cause: error });
  }
}
