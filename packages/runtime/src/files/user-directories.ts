import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';

export type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULTS = { XDG_CACHE_HOME: '.cache', XDG_CONFIG_HOME: '.config', XDG_DATA_HOME: '.local/share' };

/** Steppe's part of one of the user's XDG directories; `undefined` if the environment names no home. */
export function userDirectory(variable: keyof typeof DEFAULTS, environment: Environment): string | undefined {
  const { [variable]: base = '', USERPROFILE: ofWindows = '', HOME: home = ofWindows } = environment;
  if (isAbsolute(base)) return join(base, 'steppe');
  return isAbsolute(home) ? join(home, DEFAULTS[variable], 'steppe') : undefined;
}

/**
 * Detects that root is about to write among another user's files, as after `sudo -E` or `su -m`.
 * @returns the owner of the path, or of its nearest existing parent; `undefined` if that is root, or this process is not
 */
export function findForeignOwner(path: string): { readonly uid: number; readonly gid: number } | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  if (!existsSync(path)) return findForeignOwner(dirname(path));
  const stats = statSync(path);
  return stats.uid === 0 ? undefined : stats;
}
